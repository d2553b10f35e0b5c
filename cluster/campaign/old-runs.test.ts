import t from "tap";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { oldRuns, type RetainedCampaign } from "./old-runs.ts";

const operations = { ok: 1, fail: 0, info: 0 };
const common = { workload: "w", schedule: "own", sentence: "", durationMs: 1, operations };

/** Builds campaigns, newest first, in which each run takes 100 bytes. */
function nightsOf(...verdicts: CampaignRun["verdict"][][]): RetainedCampaign[] {
  return verdicts.map((ofCampaign, campaign) => {
    const runs = ofCampaign.map((verdict, seed) => {
      const run = { ...common, seed, verdict, runDir: `runs/${campaign}-${seed}` };
      return { run, bytes: 100 };
    });
    return { bytes: runs.length * 100, runs };
  });
}

const always = {
  isNotedKept: true,
  nights: Number.POSITIVE_INFINITY,
  bytes: Number.POSITIVE_INFINITY,
};
const nights = nightsOf(
  ["valid", "invalid"],
  ["valid", "unknown"],
  ["vacuous", "invalid", "valid"],
);
const removed = (keep: Partial<typeof always>): (string | null)[] =>
  [...oldRuns(nights, { ...always, ...keep }, {}).runs].map(({ runDir }) => runDir).sort();

t.test(
  "runs that did not fail lose their folder after the configured number of campaigns, counting this one",
  async (t) => {
    t.same(removed({}), []);
    t.same(removed({ nights: 4 }), []);
    t.same(removed({ nights: 3 }), ["runs/2-0", "runs/2-2"]);
    t.same(removed({ nights: 1 }), ["runs/0-0", "runs/1-0", "runs/2-0", "runs/2-2"]);
  },
);

t.test(
  "the oldest runs are deleted first when the size limit is exceeded, but failures are kept",
  async (t) => {
    t.same(removed({ bytes: 700 }), []);
    t.same(removed({ bytes: 600 }), ["runs/2-0"]);
    t.same(removed({ bytes: 450 }), ["runs/1-0", "runs/2-0", "runs/2-2"]);
    t.same(removed({ bytes: 1 }), ["runs/0-0", "runs/1-0", "runs/2-0", "runs/2-2"]);
  },
);

t.test(
  "if configured, a failure expires like other runs once a note marks it as known",
  async (t) => {
    const symptoms = [{ checker: "linearizable", class: "stale-read", rule: null }];
    const digest = { symptoms } as unknown as NonNullable<CampaignRun["digest"]>;
    const found = nightsOf(["invalid", "unknown"]).map(({ bytes, runs }) => ({
      bytes,
      runs: runs.map((kept) => ({ ...kept, run: { ...kept.run, subject: "store", digest } })),
    }));
    const name = "store, contradiction between clients, old answers";
    const goes = (note: Readonly<Record<string, string>>, isNotedKept = false) =>
      [...oldRuns(found, { ...always, nights: 1, isNotedKept }, note).runs].map(
        ({ runDir }) => runDir,
      );

    t.same(goes({}), [], "nobody has noted it");
    t.same(goes({ [name]: "known, ticket 123" }), ["runs/0-0"]);
    t.same(goes({ [name]: "known, ticket 123" }, true), []);
    t.same(goes({ [name]: "mended in v2.3" }), [], "it came back");
  },
);

t.test("a campaign without runs loses its reports, unless it is the latest", async (t) => {
  const all = nightsOf(["valid"], ["valid"], ["invalid"], ["valid"], []);
  const expired = (keep: Partial<typeof always>, campaigns = all): number[] =>
    [...oldRuns(campaigns, { ...always, ...keep }, {}).campaigns].map((one) =>
      campaigns.indexOf(one),
    );
  const withReports = all.map((one) => ({ ...one, bytes: one.bytes + 1000 }));

  t.same(expired({ nights: 1 }), [4, 3, 1]);
  t.same(expired({ nights: 5 }), [4]);
  t.same(expired({ bytes: 3500 }, withReports), [4, 3]);
  t.same(
    expired(
      { nights: 1 },
      all.map((one) => ({ ...one, isNeeded: true })),
    ),
    [],
  );
});
