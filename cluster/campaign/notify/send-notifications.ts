import { basename } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import {
  type CampaignResult,
  type CampaignRun,
  campaignVerdict,
  isCaught,
} from "../../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../../reports/campaign/campaign-summary.ts";
import { campaignMessage, slackMessage } from "../../../reports/exports/campaign-message.ts";
import { maskResult } from "../../interfaces/secrets/mask-data.ts";
import { type FilledAddresses, labels } from "./fill-addresses.ts";
import { postJson } from "./post-json.ts";

/**
 * Sends notifications that a campaign has ended, with its new findings. Never throws: failures go to `onWarning`.
 *
 * `ping` means "this campaign tested something". Otherwise it is not sent, so that the monitoring service raises its own
 * alarm. A missing ping is the only failure signal that all such services support.
 */
export async function sendNotifications(
  addresses: FilledAddresses,
  campaignEnd: {
    readonly result: CampaignResult;
    readonly earlier: readonly CampaignSummary[];
    /** The campaign's folder. Its name replaces `${folder}` in `reportUrl`. */
    readonly folder?: string;
    /** The runs of this start, if the campaign was resumed. */
    readonly ranNow?: readonly CampaignRun[];
    /** Sentences about errors that the result does not record, such as unwritten reports. */
    readonly problems?: readonly string[];
    /** See `campaignHeadline`. */
    readonly trouble?: string | undefined;
  },
  options: {
    readonly signal: AbortSignal;
    readonly onWarning: (line: string) => void;
    /** The delays between attempts, in milliseconds. */
    readonly waitsMs?: readonly number[];
  },
): Promise<void> {
  const { result, earlier, ranNow = result.runs, problems = [], folder = "" } = campaignEnd;
  const { reportUrl: template, ...webhooks } = addresses;
  // Parsing the URL has encoded the braces in its path.
  const placeholder = /\$(\{|%7B)folder(\}|%7D)/g;
  const reportUrl = template?.href.replace(placeholder, encodeURIComponent(basename(folder)));
  const summary = campaignMessage(result, earlier, campaignEnd.trouble);
  const message = {
    ...maskResult({ ...summary, news: [...problems, ...summary.news] }),
    ...(reportUrl && { reportUrl }),
  };
  const { campaign, verdict, sentence } = message;
  const bodies = {
    ping: { campaign, verdict, sentence },
    slack: slackMessage(message),
    json: message,
  };
  const { ping, ...always } = webhooks;
  const reason = whyNoPing(result, ranNow);
  if (ping !== undefined && reason !== null) options.onWarning(`ping was not sent: ${reason}`);
  const recipients: FilledAddresses = reason === null ? webhooks : always;
  await Promise.all(
    Object.entries(recipients).map(async ([key, address]) => {
      const name = key as keyof typeof webhooks;
      try {
        await postJson(address, bodies[name], options);
      } catch (error) {
        options.onWarning(
          `${labels[name]} failed: ${messageOf(error)}. This does not affect the verdict`,
        );
      }
    }),
  );
}

function whyNoPing(result: CampaignResult, ranNow: readonly CampaignRun[]): string | null {
  const { runs, canaries = [], stopped } = result;
  if (stopped !== undefined) return "the campaign stopped early";
  const hasVerdict = ({ verdict }: CampaignRun): boolean => /^(in)?valid$/.test(verdict);
  const hasTested = canaries.every(isCaught) && runs.some(hasVerdict) && ranNow.some(hasVerdict);
  return hasTested && campaignVerdict(result) !== "vacuous"
    ? null
    : "the campaign tested too little";
}
