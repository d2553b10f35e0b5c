import type { AnomalyClass } from "../explanation/anomaly-classes.ts";
import type { CampaignResult, CampaignRun, Outcome } from "./campaign.ts";
import type { CampaignSummary } from "./campaign-summary.ts";
import type { CampaignStatus } from "./files/status-file.ts";
import type { CampaignPlace } from "./findings/finding-steps.ts";
import type { Headline } from "./headline.ts";

/** The data for the script of a multi-run page. */
export type ManyData = CampaignData | HomeData | CompareData;

/** URLs are relative to the campaign's folder, both on disk and on a server. */
export type CampaignData = {
  readonly kind: "campaign";
  readonly result: CampaignResult;
  /** Earlier campaigns of the same name, in the order of time. */
  readonly earlier: readonly CampaignSummary[];
  /** Without it, the page shows no next steps. */
  readonly place?: CampaignPlace;
  /** The same with absolute paths, so that a copied command works in any folder. */
  readonly home?: CampaignPlace;
  /** Set only on a server: the URL to poll for updates, and the link back. */
  readonly server: ServerLinks | null;
  readonly now: CampaignStatus | null;
};

type ServerLinks = { readonly news: string; readonly home: string };

/** The update that a campaign's page polls for: new runs and the live status. */
export type CampaignNews = {
  /** The result without its runs. A missed canary or an early stop changes the headline. */
  readonly header?: CampaignResult;
  readonly runs: readonly CampaignRun[];
  readonly now: CampaignStatus | null;
};

export type HomeData = { readonly kind: "home"; readonly listing: Listing };

export type CompareData = {
  readonly kind: "compare";
  readonly home: string;
  readonly left: ComparedRun;
  readonly right: ComparedRun;
};

export type ComparedRun = { readonly run: CampaignRun; readonly report: string };

/** The contents of a store, newest first. */
export type Listing = {
  readonly campaigns: readonly ListedCampaign[];
  readonly runs: readonly ListedRun[];
  /** The campaigns and runs in progress, with the URLs of their pages. */
  readonly now: readonly {
    readonly path: string;
    readonly href: string;
    readonly now: CampaignStatus;
  }[];
  /** Folders whose campaign or result is truncated, damaged, too large or from another version. */
  readonly unreadable: readonly string[];
};

export type ListedCampaign = Omit<CampaignSummary, "base"> & {
  /** Relative to the store. */
  readonly path: string;
  readonly href: string;
  readonly name: string;
  /** The number of runs that were not skipped. */
  readonly runs: number;
  /** Absent if its trend has `recentMax` later campaigns. */
  readonly brief?: CampaignBrief | undefined;
  readonly workloads: readonly string[];
  readonly subjects: readonly string[];
  readonly bugs: readonly string[];
};

/** The top of a campaign's report. */
export type CampaignBrief = {
  readonly headline: Headline;
  readonly counts: string;
  /** The new findings and the regressions. */
  readonly findings: readonly { readonly name: string; readonly title: string }[];
  /** What did not run, or proved too little. */
  readonly gaps: readonly string[];
};

export type ListedRun = {
  readonly path: string;
  readonly href: string;
  readonly outcome: Outcome;
  readonly anomaly: AnomalyClass | null;
  readonly sentence: string;
  readonly workload: string;
  readonly subject: string;
  readonly bug: string | null;
  readonly driver: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly durationMs: number;
};
