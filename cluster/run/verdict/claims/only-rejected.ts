import type { Op } from "porcupine-ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { formatMoment, printable } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { warmUpIn } from "../checks/check-phases.ts";
import type { ClaimRun, Gap } from "./family.ts";

const chanceMax = 1e-6;
const rejectionsMin = 10;

/**
 * A gap in an operation's claim, which makes the run `vacuous`, if an entry node of an application ended up rejecting every call.
 * It is no finding, because from outside a leaked lock looks the same as a sold-out show.
 */
export function onlyRejected(served: readonly Op[], run: ClaimRun): Gap[] {
  const { ops, topology, isWhole } = run;
  const warmUp = topology.application && isWhole && warmUpIn(ops);
  if (!warmUp) return [];
  const rivals = rivalsIn(run);
  // The rejections of one collision are not independent, so they would look like a streak.
  const all = served
    .filter((end) => !(end.rejected && rivals.has(end)))
    .sort((a, b) => a.index - b.index);
  const rules = runLines.named(ops, "lookups")[0]?.value.rules ?? {};
  const accepted = all.findLast(({ rejected }) => !rejected);
  // An operation without `eventually` may exist only to be rejected.
  const isUntested = accepted ? accepted.time < warmUp.time : Object.hasOwn(rules, all[0]?.f ?? "");
  const views = [all, ...groupBy(all, ({ node }) => node ?? "")];
  const stuck = isUntested ? all : views.find((own) => chanceOfEnd(own) < chanceMax);
  const rejections = finalRejections(stuck ?? []);
  if (rejections.length < rejectionsMin) return [];
  const { f, node, time, error = "" } = rejections[0] as Op;
  const text =
    `${stuck === all ? "the system" : node} rejected all ${rejections.length} ${f} requests since ${formatMoment(time)} (${printable(error)}). ` +
    "If the test used something up, start with more of it. Otherwise the application is stuck, for example on a lock that it never released";
  return [{ code: `only-rejected:${f}`, text, isFirst: true }];
}

/** The completions of the calls that joined a collision. They share the arrival of its first call. */
function rivalsIn({ timeline }: ClaimRun): Set<Op | null> {
  const sent = timeline.exchanges.filter(({ call }) => call.intended !== undefined);
  const rivals = sent.filter(({ call }, at) => call.intended === sent[at - 1]?.call.intended);
  return new Set(rivals.map(({ end }) => end));
}

function finalRejections(served: readonly Op[]): Op[] {
  return served.slice(served.findLastIndex(({ rejected }) => !rejected) + 1);
}

/** The chance that the same outcomes in a random order end with as many rejections. */
function chanceOfEnd(served: readonly Op[]): number {
  const count = served.filter(({ rejected }) => rejected).length;
  return finalRejections(served).reduce(
    (chance, _, at) => (chance * (count - at)) / (served.length - at),
    1,
  );
}
