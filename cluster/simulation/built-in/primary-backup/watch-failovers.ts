import type { CheckResult, Op } from "porcupine-ts";
import { type Story, type StoryEvent, storyOf } from "porcupine-ts/internal";
import type { NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import type { ProtocolWatch } from "../../../interfaces/protocol.ts";
import { formatCount } from "../../../interfaces/utilities/format-count.ts";
import { type Breach, resultOfWatch, seenByClient } from "../invariant-violations.ts";
import type { View } from "./view.ts";

const invariantTexts = {
  "output-rule": "a primary responds only after any possible successor has the operation",
  "one-primary":
    "after a failover, the old primary acknowledges nothing that the new primary lacks",
  "equal-state": "the primary and the backup have the same state at the same log position",
} as const;

type Place = { readonly since: number; readonly index: number };
type Answer = Place & { readonly f: string; readonly key: string; readonly value: string | null };
type Seen<Record> = { readonly record: Record; readonly node: NodeName; readonly time: number };
type Executed = Seen<Place & { readonly hash: number }>;

/** One node's period as primary, with the log position at which it started. */
type Reign = Seen<Place> & { readonly answers: Seen<Answer>[]; readonly executed: Executed[] };

/** Checks the responses of each primary against the state that the next primary started with. */
export class TakeOverWatch implements ProtocolWatch {
  readonly #reigns: Reign[] = [];
  readonly #views: Seen<View>[] = [];
  /** The first position at which a backup differed from its primary. All later differences follow from it. */
  #unequal: readonly [primary: Executed, backup: Executed] | null = null;

  observe(node: NodeName, record: TraceRecord, time: number): void {
    const seen = { record: record as never, node, time };
    if (record.kind === "apply") this.#onExecuted(seen);
    else if (record.kind === "view") this.#views.push(seen);
    else if (record.kind === "lead") this.#reigns.push({ ...seen, answers: [], executed: [] });
    else if (record.kind === "answer")
      this.#reigns.findLast((one) => one.node === node)?.answers.push(seen);
  }

  #onExecuted(seen: Executed): void {
    const { since, index, hash } = seen.record;
    const reign = this.#reigns.findLast(({ record }) => record.since === since);
    if (reign?.node === seen.node) reign.executed.push(seen);
    const ofPrimary = reign && executedAt(reign, index);
    if (ofPrimary !== undefined && ofPrimary.record.hash !== hash)
      this.#unequal ??= [ofPrimary, seen];
  }

  judge(ops: readonly Op[]): CheckResult {
    const breaches: Breach<keyof typeof invariantTexts>[] =
      this.#unequal === null ? [] : [this.#differ(...this.#unequal)];
    const silencesMs: number[] = [];
    // A primary that died before its first response may not remember its role, and may correctly be the backup again.
    const reigns = this.#reigns.filter(({ answers }) => answers.length > 0);
    for (const [at, next] of reigns.entries()) {
      const old = reigns[at - 1];
      if (old === undefined) continue;
      const [last, first] = [old.answers.at(-1), next.answers[0]];
      if (old.node !== next.node && last && first)
        silencesMs.push(Math.round((first.time - last.time) / 1e6));
      // A lost read is harmless.
      const lost = old.answers.find(
        ({ record: { index, f }, time }) =>
          index > next.record.index && (f !== "get" || time > next.time),
      );
      if (lost !== undefined) breaches.push(this.#lose(lost, [old, next], ops));
    }
    const longest =
      silencesMs.length === 0
        ? ""
        : `, at most ${formatCount(Math.max(...silencesMs))} ms without a response`;
    return resultOfWatch(
      invariantTexts,
      breaches,
      `nothing was lost in ${this.#views.length} views; failovers: ${silencesMs.length}${longest}`,
    );
  }

  #lose(
    { record, node, time }: Seen<Answer>,
    [old, next]: readonly [Reign, Reign],
    ops: readonly Op[],
  ): Breach<keyof typeof invariantTexts> {
    const { index, f, key, value } = record;
    const what = `operation ${index} (${f} ${key})`;
    const began = `in view ${next.record.since} with operations up to ${next.record.index}`;
    const isLate = time > next.time;
    const story = (): Story => {
      const written = JSON.stringify(value?.replaceAll(/["\n]/g, ""));
      const call = ops.find(
        (op) => value !== null && op.key === key && JSON.stringify(op.value)?.includes(written),
      );
      return this.#story([
        ...seenByClient(ops, call),
        {
          who: node,
          time: executedAt(old, index)?.time ?? time,
          text: `applies ${what}`,
          mark: "waits",
        },
        {
          who: node,
          time,
          text: isLate ? "responds as if it were still primary" : "responds",
          mark: "wrong",
        },
        { who: next.node, time: next.time, text: `becomes primary ${began}` },
      ]);
    };
    return {
      time,
      nodes: [node, next.node],
      story,
      promise: isLate ? "one-primary" : "output-rule",
      observed: isLate
        ? `${node} responded to ${what} as primary, although ${next.node} had taken over ${began}`
        : `primary ${node} responded to ${what}, but ${next.node} later took over ${began}`,
    };
  }

  #differ(primary: Executed, backup: Executed): Breach<"equal-state"> {
    const {
      node,
      time,
      record: { index },
    } = backup;
    const eventOf = (one: Executed): StoryEvent => ({
      who: one.node,
      time: one.time,
      text: `has state ${(one.record.hash >>> 0).toString(16)} after operation ${index}`,
    });
    return {
      promise: "equal-state",
      time,
      nodes: [node, primary.node],
      observed: `${node} had a different state than its primary ${primary.node} after operation ${index}`,
      story: () => this.#story([eventOf(primary), { ...eventOf(backup), mark: "wrong" }]),
    };
  }

  /** Builds the story, with the view in which it started and all later views until it ended. */
  #story(events: readonly StoryEvent[]): Story {
    const times = events.map(({ time }) => time);
    const first = this.#views.findLastIndex(({ time }) => time <= Math.min(...times));
    const views = this.#views
      .filter(({ time }, at) => at >= first && time <= Math.max(...times))
      .map(({ node, time, record: { number, primary, backup } }) => ({
        who: `arbiter ${node}`,
        time,
        text: `view ${number}: primary ${primary}, ${backup === null ? "no backup" : `backup ${backup}`}`,
      }));
    return storyOf("Views and their primaries", [...events, ...views]);
  }
}

function executedAt({ executed, record }: Reign, index: number): Executed | undefined {
  return index > record.index ? executed[index - record.index - 1] : undefined;
}
