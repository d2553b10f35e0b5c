import { isServed, type Op } from "porcupine-ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { firstFew, plural, printable } from "../../../../reports/wording/describe.ts";
import { checkOption } from "../../../../workloads/check-option.ts";
import { isWithin } from "../evidence/timeline.ts";
import type { ClaimRun, Entry, Gap } from "./family.ts";
import { servedBy, shardsOf } from "./load.ts";

/** With this many failures and no success, chance is not the cause. */
const failuresMin = 10;

/** Only a served request reveals the shard of its key, so the outage of a shard cannot show keys that were never served. */
export const keysEntry: Entry = {
  id: "load/keys",
  text: "service of every key",
  need: "required",
  source: "`keys`",
  settle(run) {
    const ends = run.timeline.exchanges.flatMap(({ end }) => end ?? []);
    const served = new Set(ends.filter(isServed).map(({ key }) => key));
    const shards = shardsOf(run.leadership);
    const hasIdleShard = shards.some((shard) => servedBy(shard, run.ops) === 0);
    // A request without a key may belong to any shard.
    const dead = ends.filter((end) =>
      end.key === undefined ? hasIdleShard && !isServed(end) : !served.has(end.key),
    );
    return {
      witnesses: served.size,
      shown: "no key kept failing without a fault",
      lacking: "no request was served",
      gaps:
        served.size === 0
          ? []
          : deadKeys(dead, run, { hasShards: shards.length > 0, hasIdleShard }),
    };
  },
};

function deadKeys(
  dead: readonly Op[],
  { workload, timeline }: ClaimRun,
  { hasShards, hasIdleShard }: { readonly hasShards: boolean; readonly hasIdleShard: boolean },
): Gap[] {
  // The load may use up a key while the system is still allowed to recover.
  const limitNs = checkOption(workload, "recovery", "withinMs") * 1e6;
  const excused = timeline.windows.map(({ from, to }) => ({ from, to: to + limitNs }));
  const calm = dead.filter(({ time }) => !excused.some((span) => isWithin(time, span)));
  const keys = new Set(calm.map(({ key }) => key));
  const times = calm.map(({ time }) => time).sort((a, b) => a - b);
  const isLong = (times.at(-1) ?? 0) - (times[0] ?? 0) > limitNs;
  const isShardDown = hasShards && calm.length >= failuresMin && (hasIdleShard || isLong);
  const isKeyDown = groupBy(dead, ({ key }) => key).some(
    (own) => own.length >= failuresMin && own[0].key !== undefined && keys.has(own[0].key),
  );
  if (!isShardDown && !isKeyDown) return [];
  const names = [...keys].flatMap((key) => key ?? []);
  const what =
    names.length === 0
      ? "an unknown shard"
      : `keys that never served a request (${firstFew(names)})`;
  const error = calm.at(-1)?.error?.slice(0, 100);
  const text = `${plural(calm.length, "request")} to ${what} failed although no fault explains it. The last error was "${error}". A part of the system may be down`;
  return [{ code: "dead-keys", text: printable(text), speed: "missed" }];
}
