import type { Op } from "porcupine-ts";
import { isReadOnly, isServed } from "porcupine-ts/internal";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { entriesOf, kindsRequested } from "../../../../nemesis/plan/fault-kinds.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { Claim, SettledClaim } from "../../../../reports/claims/claim.ts";
import { firstFew, formatMoment, plural } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import type { ModelEntry } from "../../../../workloads/src/models/model-entry.ts";
import { type ModelName, models } from "../../../../workloads/src/models/models.ts";
import { finalFunctionOf, modelOf } from "../../../../workloads/src/workload-model.ts";
import { isOfService } from "../checks/availability.ts";
import { accountForWrites } from "../evidence/account-writes.ts";
import { testsDurability, unsyncedLostIn } from "../evidence/power-losses.ts";
import {
  type ClaimPlan,
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  type Gap,
  requiredIf,
} from "./family.ts";

/** That the data was read after the faults, and after a power loss. */
export const readBackClaims: Family = {
  list(plan) {
    const { workload, topology, hasOwnChecks, mayExceedLimits } = plan;
    const { readEveryKey } = workload.after;
    if (hasOwnChecks) return [];
    const entry: Entry = {
      id: "read-back",
      text: "final reads",
      need: readEveryKey ? requiredIf(!mayExceedLimits) : "excluded",
      source: readEveryKey ? "`after.readEveryKey`" : "the workload has none",
      settle: ofFinalReads,
    };
    // Lookups and commands examine the data of an application.
    return [...(topology.application && !readEveryKey ? [] : [entry]), ...durabilityEntries(plan)];
  },
};

function ofFinalReads({ workload, ops, timeline, isRealCluster, liveness }: ClaimRun): Evidence {
  const { reads, healedAt = 0 } = runLines.named(ops, "availability").at(-1)?.value ?? {};
  const served = timeline.exchanges.filter(
    ({ call, end }) => call.time >= healedAt && end !== null && isServed(end),
  );
  const witnesses = reads?.failed === 0 ? Math.min(reads.total, served.length) : 0;
  // Sweeps would pay for this with every seed, and the clients of built-in systems name the keys that they write.
  const neverRead = isRealCluster && liveness ? unreadWrites(ops, modelOf(workload)) : 0;
  const text = `no read of their keys succeeded after ${plural(neverRead, "acknowledged write")}, so no check could detect their loss`;
  return {
    witnesses,
    shown: `${plural(witnesses, "final read")} succeeded`,
    lacking: "the final reads were not completed",
    gaps: witnesses > 0 && neverRead > 0 ? [{ code: "never-read", text }] : [],
  };
}

/** Counts the acknowledged writes that the final reads of this model should have covered, and did not. */
export function unreadWrites(ops: readonly Op[], model: string): number {
  const entry: ModelEntry | undefined = models[model as ModelName];
  const covered = ops.filter(
    ({ custom, key = "" }) => custom === undefined && !entry?.notReadBack?.test(key),
  );
  return accountForWrites(covered, entry).neverRead;
}

const durability: Claim = {
  id: "durability",
  text: "durability",
  need: "optional",
  source: "`nemesis`",
};

function durabilityEntries(plan: ClaimPlan): Entry[] {
  const { workload, topology, whyNoPowerLoss, mayExceedLimits } = plan;
  const { nemesis } = workload;
  const losses = entriesOf(nemesis).filter(({ fault, given }) =>
    traitsOf(fault).losesUnsynced?.(given),
  );
  // The durability of its data stores is not what the test of an application is about.
  if (losses.length === 0)
    return whyNoPowerLoss && !topology.application
      ? [{ ...durability, need: "excluded", source: whyNoPowerLoss }]
      : [];
  // In the simulator, chance decides which writes survive.
  const isCertain =
    plan.isRealCluster === true &&
    losses.some(({ fault }) => kindsRequested(nemesis, []).includes(fault));
  return [
    {
      ...durability,
      need: requiredIf(isCertain && !mayExceedLimits),
      settle: ofDurability,
    },
  ];
}

function ofDurability(run: ClaimRun): Evidence | SettledClaim {
  const losses = run.records.filter(testsDurability);
  const lostMs = losses.flatMap((record) =>
    Object.values(unsyncedLostIn(record).unsyncedLostMs ?? {}),
  );
  const times = firstFew(
    losses.map((one) => formatMoment(one.stoppedAt ?? one.injectedAt ?? 0, 1)),
  );
  const lost =
    lostMs.length === 0
      ? ""
      : ` (an unsynced test file lost up to ${formatMoment(Math.max(...lostMs) * 1e6, 1)} of writes)`;
  const last = losses.at(-1);
  const isRead = last === undefined || isReadAfter(last, run);
  const shown = `data was read after ${plural(losses.length, "power loss", "power losses")} at ${times}${lost}`;
  // Only the checks can decide whether that data was right.
  const failed = run.checks.find(
    (check) => ["invalid", "unknown"].includes(check.verdict) && !isOfService(check),
  );
  if (last && isRead && failed)
    return {
      ...durability,
      status: "undecided",
      reason: `${shown}, but the ${failed.checker} check did not pass`,
    };
  return {
    witnesses: isRead ? losses.length : 0,
    shown,
    lacking: isRead
      ? "no power loss discarded unsynced writes. Run longer, or with `--nemesis durability`"
      : "the checks ended before data was read",
    gaps: isRead || !run.isWhole ? [] : [unreadAfter(last, run)],
  };
}

/** A lost write shows only if a client reads its key after the nodes have restarted. */
function isReadAfter({ healBeganAt }: FaultRecord, { workload, timeline }: ClaimRun): boolean {
  const read = finalFunctionOf(modelOf(workload));
  const hasReads = read !== undefined || timeline.ops.some(({ custom }) => custom === "read");
  const written = new Set<Op["key"]>();
  return timeline.exchanges.some(({ call, end }) => {
    if (end === null || !isServed(end)) return false;
    if (call.time < (healBeganAt ?? Number.POSITIVE_INFINITY)) {
      if (end.type === "ok" && !isReadOnly(call)) written.add(call.key);
      return false;
    }
    // In a model without reads, such as a lock, every response reveals the state.
    if (!hasReads) return true;
    // The keys of custom operations may mean anything, and a built-in checker skips these operations.
    if (call.custom !== undefined) return read === undefined && call.custom === "read";
    return (call.f === read || isReadOnly(call)) && (written.size === 0 || written.has(call.key));
  });
}

function unreadAfter({ id, injectedAt }: FaultRecord, { workload }: ClaimRun): Gap {
  const advice = workload.after.readEveryKey
    ? "If the system needs more time to recover, raise `within` in the `recovery` check"
    : "Set `after: { readEveryKey: true }`";
  const text = `no earlier write was read back after the last power loss (${id} at ${formatMoment(injectedAt ?? 0, 1)}). ${advice}`;
  return { code: "unread-after-power-loss", text };
}
