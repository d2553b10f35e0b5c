import type { Op } from "porcupine-ts";
import { type Story, type StoryEvent, storyOf } from "porcupine-ts/internal";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { ProtocolWatch } from "../../../interfaces/protocol.ts";
import { formatCount } from "../../../interfaces/utilities/format-count.ts";
import { type Breach, healedAt, resultOfWatch, seenByClient } from "../invariant-violations.ts";
import type { Group, TransactionRecord } from "./messages.ts";

const invariantTexts = {
  "all-or-nothing":
    "a transaction takes effect at all of its sites or at none, as the coordinator decided",
  "all-vote-yes": "the coordinator decides to commit only if every site voted yes",
  "durable-decision": "the decision to commit is durable before any site receives it",
  "doubt-ends": "a site that voted yes learns the outcome within 3 s after all faults are healed",
} as const;
const doubtMaxNs = 3e9;

type Event = TransactionRecord["event"];
type Seen = Pick<TransactionRecord, "group" | "event"> & {
  readonly call: unknown;
  readonly node: NodeName;
  readonly time: number;
};
type Wrong = {
  readonly promise: keyof typeof invariantTexts;
  readonly culprit: Seen;
  readonly observed: string;
};

const ends: ReadonlySet<Event> = new Set(["refused", "committed", "aborted", "unknown"]);

const words: Readonly<Record<Event, string>> = {
  begun: "sends PREPARE",
  decided: "durably decides to commit",
  "given-up": "decides to abort",
  "presumed-abort": "has no decision, responds ABORT",
  "presumed-commit": "has no decision, responds COMMIT",
  prepared: "votes yes, now in doubt",
  refused: "votes no",
  committed: "applies",
  aborted: "aborts",
  unknown: "receives COMMIT for an unknown transaction",
};

/** Tracks each transaction across its sites. Within a group, the first replica that traces a step counts. */
export function watchCommits(): ProtocolWatch {
  const transactions = new Map<number, Seen[]>();
  /** When each site last ended a transaction. The site was making progress until then. */
  const workedUntil = new Map<Group, number>();
  return {
    observe(node, record, time) {
      if (record.kind !== "transaction") return;
      const { id, group, event, call } = record as TransactionRecord;
      const seen = transactions.get(id) ?? [];
      // Search from the end, because usually another replica has just traced the same step.
      for (let at = seen.length - 1; at >= 0; at--) {
        const one = seen[at] as Seen;
        if (one.group === group && (one.event === event || ends.has(one.event))) return;
      }
      if (seen.length === 0) transactions.set(id, seen);
      seen.push({ group, event, call, node, time });
      if (ends.has(event)) workedUntil.set(group, time);
    },
    judge(ops) {
      const healedNs = healedAt(ops);
      const breaches: Breach<keyof typeof invariantTexts>[] = [];
      let [committed, open] = [0, 0];
      for (const seen of transactions.values()) {
        const doubts = seen.filter(
          ({ group, event }) =>
            event === "prepared" && !seen.some((end) => end.group === group && ends.has(end.event)),
        );
        const stuck = doubts.find(
          ({ group, time }) =>
            (workedUntil.get(group) ?? 0) > Math.max(time, healedNs) + doubtMaxNs,
        );
        if (doubts.length > 0) open += 1;
        else if (seen.some(({ event }) => event === "decided")) committed += 1;
        const wrong = findSplit(seen) ?? findMissingVote(seen) ?? (stuck && stillInDoubt(stuck));
        if (wrong === undefined) continue;
        const { culprit, ...told } = wrong;
        breaches.push({
          ...told,
          time: culprit.time,
          nodes: [culprit.node],
          story: () => storyOfCommit(seen, culprit, ops),
        });
      }
      const aborted = transactions.size - committed - open;
      const kept = `${formatCount(committed)} transactions committed at all of their sites, ${formatCount(aborted)} aborted, and ${open} were still in flight at the end`;
      return resultOfWatch(invariantTexts, breaches, kept);
    },
  };
}

/** Finds a site whose outcome differs from the decision. */
function findSplit(seen: readonly Seen[]): Wrong | undefined {
  const find = (wanted: Event): Seen | undefined => seen.find(({ event }) => event === wanted);
  const [applied, dropped] = [find("committed"), find("aborted") ?? find("unknown")];
  if (find("decided") === undefined) {
    if (applied === undefined) return undefined;
    const others = dropped === undefined ? "" : `, and site ${dropped.group} aborted it`;
    const observed = `site ${applied.group} applied a transaction without a logged commit decision${others}`;
    return { promise: "durable-decision", culprit: find("presumed-commit") ?? applied, observed };
  }
  if (dropped === undefined) return undefined;
  const what = `although the coordinator's decision was to commit${applied === undefined ? "" : ` and site ${applied.group} applied it`}`;
  const site = `site ${dropped.group}`;
  const promise = "all-or-nothing";
  if (dropped.event === "unknown")
    return { promise, culprit: dropped, observed: `${site} had lost a transaction, ${what}` };
  const order = find("presumed-abort");
  return order !== undefined && order.time <= dropped.time
    ? { promise, culprit: order, observed: `${site} received ABORT for a transaction, ${what}` }
    : {
        promise,
        culprit: dropped,
        observed: `${site} unilaterally aborted a transaction after voting yes, ${what}`,
      };
}

/** Finds a decision to commit although a site voted no, or applied the transaction without having voted. */
function findMissingVote(seen: readonly Seen[]): Wrong | undefined {
  const culprit = seen.find(({ event }) => event === "decided");
  const hasVoted = (site: Group): boolean =>
    seen.some(({ group, event }) => group === site && event === "prepared");
  const site = seen.find(
    ({ group, event }) => event === "refused" || (event === "committed" && !hasVoted(group)),
  );
  if (culprit === undefined || site === undefined) return undefined;
  const what = site.event === "refused" ? "voted no" : "had not voted";
  const observed = `the coordinator decided to commit a transaction, although site ${site.group} ${what}`;
  return { promise: "all-vote-yes", culprit, observed };
}

function stillInDoubt(culprit: Seen): Wrong {
  const observed = `site ${culprit.group} voted yes, and was still in doubt and holding its locks when the run ended`;
  return { promise: "doubt-ends", culprit, observed };
}

function storyOfCommit(seen: readonly Seen[], culprit: Seen, ops: readonly Op[]): Story {
  const [process, number = 0] = (seen[0]?.call ?? []) as readonly number[];
  const call = ops.filter((op) => op.process === process && op.type === "invoke")[number];
  const events = seen.map((one): StoryEvent => {
    const { group, event, node, time } = one;
    const who = group === "coordinator" ? group : `site ${group}`;
    const told = { who, time, text: `${words[event]} (${node})` };
    if (one === culprit) return { ...told, mark: "wrong" };
    return event === "prepared" ? { ...told, mark: "waits" } : told;
  });
  return storyOf("The transaction at each site", [...seenByClient(ops, call), ...events]);
}
