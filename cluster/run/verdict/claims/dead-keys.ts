import { clientNotReady, isReadOnly, isServed, type Op, stallsIn } from "porcupine-ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { firstFew, plural, printable } from "../../../../reports/wording/describe.ts";
import { checkOption } from "../../../../workloads/check-option.ts";
import { isElsewhere } from "../evidence/longest-outages.ts";
import { excusesIn } from "../evidence/outage-excuses.ts";
import { isWithin } from "../evidence/timeline.ts";
import { type ClaimRun, type Entry, type Gap, requiredIf } from "./family.ts";
import { servedBy, shardsOf } from "./load.ts";

/** With this many failures and no success, chance is not the cause. */
export const attemptsMin = 10;

/** Only a served request reveals the shard of its key, so the outage of a shard cannot show keys that were never served. */
export function keysEntry(isRequired: boolean): Entry {
  return {
    id: "load/keys",
    text: "service of every key",
    need: requiredIf(isRequired),
    source: "`keys`",
    settle(run) {
      const ends = run.timeline.exchanges.flatMap(({ end }) => end ?? []);
      const served = new Set(ends.filter(isServed).map(({ key }) => key));
      const dead = ends
        .filter(
          ({ key, error }) => key !== undefined && !served.has(key) && error !== clientNotReady,
        )
        .sort((a, b) => a.time - b.time);
      const gaps = served.size === 0 || dead.length === 0 ? [] : unexplained(dead, run);
      const shown = "no key kept failing without a fault";
      return { witnesses: served.size, shown, lacking: "no request was served", gaps };
    },
  };
}

/** One key kept failing for longer than the limit, or several did while a shard served nothing. */
function unexplained(dead: readonly Op[], run: ClaimRun): Gap[] {
  const { workload, timeline, leadership, ops } = run;
  const limitMs = checkOption(workload, "recovery", "withinMs");
  const excuses = [...excusesIn(run, limitMs), ...stallsIn(ops)];
  const owed = dead.filter(
    ({ time }) => !excuses.some((one) => isWithin(time, { from: one.fromNs, to: one.toNs })),
  );
  // The load may use up a key while the system is still allowed to recover.
  const calmFor = (shard: string | undefined): Op[] => {
    const spans = timeline.windows.map(({ from, to, record }) => ({
      from,
      to: isElsewhere(record, shard, leadership.seats()) ? to : to + limitMs * 1e6,
    }));
    return owed.filter(({ time }) => !spans.some((span) => isWithin(time, span)));
  };
  const isLong = (own: readonly Op[]): boolean =>
    own.length >= attemptsMin && (own.at(-1)?.time ?? 0) - (own[0]?.time ?? 0) > limitMs * 1e6;
  // A served read does not end an outage of writes.
  const writes = ops.filter((op) => !isReadOnly(op));
  const ofShards = (leadership.knowsShards ? shardsOf(leadership) : []).flatMap((shard) => {
    const [times, calm] = [servedBy(shard, ops), calmFor(shard)];
    if (times.length === 0) return dead.length >= attemptsMin ? calm : [];
    const silences = groupBy(calm, (op) => {
      const own = isReadOnly(op) ? times : servedBy(shard, writes);
      return `${isReadOnly(op)} ${own.findIndex((at) => at > op.time)}`;
    });
    return silences.filter(isLong).flat();
  });
  const ofKeys = groupBy(calmFor(undefined), ({ key }) => key)
    .filter(isLong)
    .flat();
  const failed = [...new Set([...ofShards, ...ofKeys])];
  if (failed.length === 0) return [];
  const keys = firstFew([...new Set(failed.map(({ key = "" }) => key))]);
  const text =
    `${plural(failed.length, "request")} to keys that were never served (${keys}) failed, although no fault explains it. ` +
    `The last error was "${failed.at(-1)?.error?.slice(0, 100)}". A part of the system may be down`;
  return [{ code: "dead-keys", text: printable(text), speed: "missed" }];
}
