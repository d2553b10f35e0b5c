import { type Exchange, isReadOnly, Outages } from "porcupine-ts/internal";
import { firstFew, plural, printable } from "../../../../reports/wording/describe.ts";
import { checkOption } from "../../../../workloads/src/check-option.ts";
import { owedMsOf } from "../evidence/longest-outages.ts";
import { calmIn, whileCalm } from "../evidence/outage-excuses.ts";
import { type ClaimRun, type Entry, type Gap, requiredIf } from "./family.ts";
import { onDeadKeys, servedBy, shardsOf } from "./load.ts";

// The claim that no key was dead, which means that all its requests failed. Only failures in calm times count: no fault was
// active, and the system had to serve requests. A gap in the claim makes the run `vacuous`.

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
      const { exchanges, served } = run.timeline;
      const witnesses = served.length;
      const gaps = witnesses === 0 ? [] : unexplained(whileCalm(onDeadKeys(exchanges), run), run);
      const shown = "no key kept failing without a fault";
      return { witnesses, shown, lacking: "no request was served", gaps };
    },
  };
}

/** The failures may belong to any shard. They count if a shard served nothing at all, or if they make an outage too long. */
function unexplained(failed: readonly Exchange[], run: ClaimRun): Gap[] {
  if (failed.length < attemptsMin) return [];
  const shards = run.leadership.knowsShards ? shardsOf(run.leadership) : [];
  const silent = shards.find((shard) => servedBy(shard, run.ops).length === 0);
  const lateIn = (shard?: string) => inLongOutages(failed, shard, run);
  const shown =
    silent === undefined ? [...new Set([undefined, ...shards].flatMap(lateIn))] : failed;
  if (shown.length === 0) return [];
  const keys = firstFew([...new Set(shown.map(({ call: { key = "" } }) => key))]);
  const advice =
    silent === undefined
      ? "Read the logs of the nodes that hold these keys. If they may be unavailable for that long, raise `timeouts.recovery`"
      : `Shard ${silent} served no request, so read the logs of its nodes`;
  const text =
    `${plural(shown.length, "request")} failed while no fault was active, and their keys (${keys}) were never served. ` +
    `The last error was "${shown.at(-1)?.end?.error?.slice(0, 100)}". ${advice}`;
  return [{ code: "dead-keys", text: printable(text), speed: "missed" }];
}

/** The failures that are part of an outage over the limit, if their keys belong to `shard`, or each to a shard of its own. */
function inLongOutages(
  failed: readonly Exchange[],
  shard: string | undefined,
  run: ClaimRun,
): Exchange[] {
  const { workload, ops, leadership } = run;
  const keys = new Set(failed.map(({ call }) => call.key));
  const byIndex = new Map(failed.map((one) => [one.call.index, one]));
  const assumed = ops.map((op) =>
    keys.has(op.key) ? { ...op, shard: shard ?? `key ${op.key}` } : op,
  );
  const [calm, limitMs] = [calmIn(run), checkOption(workload, "recovery", "withinMs")];
  // A key may be used rarely, so a time without requests does not end its outage.
  return new Outages(isReadOnly, Infinity).read(assumed).flatMap((outage) => {
    const own = outage.waits.flatMap(({ request }) => byIndex.get(request.index) ?? []);
    const isAsked = outage.shard !== undefined && own.length >= attemptsMin;
    return isAsked && owedMsOf(outage, calm, run, leadership.seats()) > limitMs ? own : [];
  });
}
