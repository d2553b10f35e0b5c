import type { Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, formatCount, plural } from "../../../../reports/wording/describe.ts";
import {
  type Completed,
  type Evidence,
  finding,
  isOk,
  type Judgement,
  outcome,
  withoutFinalReads,
} from "./evidence.ts";

type Element = {
  readonly add: Completed;
  /** The first response that proved the element to be in the set. */
  known: Op | undefined;
  lastPresent?: Completed;
  lastAbsent?: Completed;
};

/**
 * Jepsen's rule: an element is lost if the read that starts last lacks it. Its stable latency runs from the first proof
 * that it exists to the last read that lacks it. Other final reads, duplicates and unexpected elements do not count.
 */
export function judgeSet({ config, calls, finals, check }: Evidence): Judgement {
  const last = finals.at(-1);
  if (last === undefined) return withoutFinalReads(config);
  const known = followElements(calls).filter((element) => element.known !== undefined);
  const latencies = known
    .filter(({ lastPresent }) => lastPresent === last)
    .map(({ known, lastAbsent }) => (lastAbsent?.call.time ?? 0) - (known?.time ?? 0))
    .map((ns) => Math.floor(Math.max(0, ns) / 1e6))
    .sort((a, b) => a - b);
  const stable = latencies.length;
  const stale = latencies.filter((ms) => ms > 0).length;
  const at = (share: number) => latencies[Math.min(stable - 1, Math.floor(stable * share))];
  const stableLatenciesMs = Object.fromEntries(
    [0, 0.5, 0.95, 0.99, 1].map((one) => [one, at(one)]),
  );
  const summary = `${plural(stable, "value")} stable, none lost, ${formatCount(stale)} stale at first; stable latency: median ${at(0.5)} ms, 95% ${at(0.95)} ms, 99% ${at(0.99)} ms, maximum ${at(1)} ms`;
  const passed =
    stable === 0
      ? outcome(config.workload, "vacuous", "no value was added and then read")
      : outcome(config.workload, "valid", summary);
  const [result = passed] = lostIn(last, known, config.workload);
  return {
    results: [{ ...result, stats: { lost: 0, ...result.stats, stable, stale, stableLatenciesMs } }],
    stricter: [
      ...finals.flatMap((read) => lostIn(read, known, "final-reads")).slice(0, 1),
      check("set-full"),
    ],
  };
}

function followElements(calls: readonly Completed[]): Element[] {
  const elements = calls
    .filter(({ call }) => call.f === "add")
    .map((add): Element => ({ add, known: isOk(add) ? add.end : undefined }));
  for (const read of calls.filter((one) => one.call.f === "read" && isOk(one))) {
    const values = new Set(read.end.value as unknown[]);
    for (const element of elements) {
      if (element.add.call.index > read.end.index) break;
      if (values.has(element.add.call.value)) {
        element.lastPresent = read;
        if (element.known === undefined || read.end.index < element.known.index)
          element.known = read.end;
      } else element.lastAbsent = read;
    }
  }
  return elements;
}

function lostIn(
  { call, end }: Completed,
  elements: readonly Element[],
  checker: string,
): CheckerResult[] {
  const values = new Set(end.value as unknown[]);
  const lost = elements.filter(
    ({ add, known }) => Number(known?.index) < call.index && !values.has(add.call.value),
  );
  const first = lost[0]?.add;
  if (first === undefined) return [];
  const names = firstFew(lost.map(({ add }) => String(add.call.value)));
  const proof = isOk(first) ? `${first.end.node} had acknowledged` : "an earlier read had returned";
  const reason = `the final read on ${end.node} lacks ${plural(lost.length, "value")} (${names}), although ${proof} ${first.call.value}`;
  const operations = { operation: call.index, related: [first.call.index] };
  return [
    finding(
      checker,
      { kind: "lost-write", class: "lost-write", reason, ...operations },
      { lost: lost.length },
    ),
  ];
}
