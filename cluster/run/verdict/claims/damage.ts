import { entriesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { formatMoment } from "../../../../reports/wording/describe.ts";
import { flippedBitsIn } from "../evidence/flipped-bits.ts";
import { type ClaimRun, type Entry, type Evidence, type Family, requiredIf } from "./family.ts";

const whole = { id: "damage", text: "damaged files", source: "`corruption` in `survives`" };
const leading = { ...whole, id: "damage/leader", text: "a damaged leader" };

/** For a system that promises to survive corruption: that a bit was flipped, and that the damaged node then led. */
export const damageClaims: Family = {
  list({ workload: { nemesis }, survivesCorruption, whyNoDamage }): Entry[] {
    if (!survivesCorruption) return [];
    const isPlanned = entriesOf(nemesis).some(({ given }) => given["kind"] === "rot");
    const source = whyNoDamage ?? "only some runs of a search damage files";
    if (!isPlanned) return [{ ...whole, need: "excluded", source }];
    return [
      { ...whole, need: requiredIf(nemesis.episodes !== undefined), settle: ofFlip },
      { ...leading, need: "optional", settle: ofLeader },
    ];
  },
};

function ofFlip(run: ClaimRun): Evidence {
  const flips = flipsIn(run);
  const shown = flips.map(({ node, file, record }) => {
    const led = hasLedSince(node, record, run) ? `, and ${node} led when the load ended` : "";
    return `a bit was flipped in ${file} on ${node} at ${formatMoment(record.injectedAt ?? 0, 1)}${led}`;
  });
  const tried = run.records.find(({ effect, injectedAt }) => effect.damaged && injectedAt !== null);
  const lacking = tried
    ? `no bit was flipped (${tried.evidence}). Check \`data\`, and set \`maxValueSize\` or a higher \`rate\``
    : "no node was damaged, because the load ended first or `needs` spares no follower";
  return { witnesses: flips.length, shown: shown.join("; "), lacking };
}

/** Many stores serve reads only from the leader, so the data of any other node stays hidden. */
function ofLeader(run: ClaimRun): Evidence {
  const flips = flipsIn(run);
  const leaders = flips.filter(({ node, record }) => hasLedSince(node, record, run));
  const shown = `${leaders.map(({ node }) => node).join(", ")} led when the load ended`;
  return { witnesses: leaders.length, shown, lacking: whyNotLeading(flips.at(-1)?.node, run) };
}

function whyNotLeading(node: string | undefined, { exercised, leadership }: ClaimRun): string {
  if (node === undefined) return "no node was damaged";
  if (exercised.stayedDown?.includes(node))
    return `${node} did not serve requests again, which is allowed`;
  return leadership.knowsLeader
    ? `${node} did not lead when the load ended`
    : "the run does not know which node led";
}

function flipsIn({ records }: ClaimRun): { node: string; file: string; record: FaultRecord }[] {
  return records.flatMap((record) =>
    (flippedBitsIn(record).flippedBits ?? []).map((flip) => ({ ...flip, record })),
  );
}

/** Whether the node took over after its damage, and kept the role. */
function hasLedSince(node: string, { injectedAt }: FaultRecord, { leadership }: ClaimRun): boolean {
  const last = leadership.failovers.findLast(({ from, to }) => from === node || to === node);
  return last?.to === node && last.at > (injectedAt ?? 0);
}
