// To drain is to wait until the `drained` commands hold, each object shows what its `eventually` demands (it is settled), and
// each stand-in has got its declared effects. An `excuse` keeps an unfinished drain from counting as `stuck`.
import assert from "node:assert/strict";
import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import { plural, printable, truncated } from "../../../reports/wording/describe.ts";
import { countMissing } from "../../../workloads/src/clients/application/effects.ts";
import type { Round } from "../../../workloads/src/clients/application/lookups.ts";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import type { CommandRecord, DrainLine } from "../../../workloads/src/clients/run-lines.ts";
import type { CommandCheck, CommandOutcome } from "../../interfaces/command-checks.ts";
import { hashed, hideInField } from "../../interfaces/secrets/secrets.ts";
import {
  backlogLimits,
  behindExcuse,
  drainDefaultMs,
  durationText,
} from "../../interfaces/timeouts.ts";
import { Deadline } from "../../interfaces/utilities/deadline.ts";
import { withoutEscapes } from "../../interfaces/utilities/plain-text.ts";
import type { StagesOptions } from "../../run/lifecycle/stages/stages-options.ts";
import { isEntryGone } from "../../run/lifecycle/watch/gone-nodes.ts";
import { describeCommand, holds } from "../../run/verdict/checks/check-commands.ts";
import { Backlog, whyUncounted } from "./backlog.ts";

export type DrainOptions = Pick<
  StagesOptions,
  "clock" | "isOver" | "onProgress" | "runCheck" | "isGone"
> & {
  /** Whether a warm-up also waits for late retries, because no other drain follows. */
  readonly awaitsRepeats?: boolean;
  readonly terms?: StagesOptions["terms"];
  readonly system: Pick<StagesOptions["system"], "commandChecks" | "timeouts">;
  readonly actors: Pick<
    StagesOptions["actors"],
    "lookups" | "effects" | "lostSessions" | "recorder" | "recoveryMs"
  >;
};

const pollMs = 500;
const roundsPerProgressLine = 10;
/** Without faults, a command that fails for this long is wrong. After faults, its service may still be restarting. */
const warmUpRetryMs = 2000;
const outputCharsMax = 8000;

/**
 * Waits until the background work is done, runs the invariants, and records both in a `drain` line. The clients must be idle.
 * `excuse` says why the system may be unable to finish. Returns whether everything held.
 */
export function* drainAndCheck(
  options: DrainOptions,
  stage: DrainLine["stage"],
  excuse?: string,
): Routine<boolean> {
  const { actors, isOver, onProgress, system } = options;
  const { drained = [], invariants: checks = [] } = system.commandChecks ?? {};
  if (!(actors.lookups ?? actors.effects) && drained.length + checks.length === 0) return true;
  const drain = yield* whileShrinking(options, stage, excuse);
  const invariants: CommandRecord[] = [];
  const retries = new Deadline(options.clock, stage === "end" ? actors.recoveryMs : warmUpRetryMs);
  const mustRetry = (records: readonly CommandRecord[]): boolean =>
    records.every((one) => one.error || holds(one)) &&
    records.some(({ error, node }) => error && !options.isGone?.(node)) &&
    !retries.isDue();
  for (const check of checks) {
    if (!isOver()) onProgress?.(`checking ${printable(check.name)}`);
    let records = yield* runAll(options, [check]);
    while (mustRetry(records)) {
      yield* sleep(pollMs);
      records = yield* runAll(options, [check]);
    }
    invariants.push(...records);
  }
  const mayBeLoggedOut = stage === "end" && drain.outcome === "stuck" && !isOver();
  const probed = mayBeLoggedOut && (yield* probeLostSessions(options, drain));
  if (isOver()) return false;
  const line: DrainLine = {
    ...drain,
    ...probed,
    drained: drain.drained.map(capped),
    invariants: invariants.map(capped),
  };
  actors.recorder.record(nemesisLine("drain", line));
  const hasWrongEffect = drain.effects?.some(
    (one) => (one.isAtMostOnce && one.repeated.total > 0) || one.problem,
  );
  return drain.outcome === "drained" && invariants.every(holds) && !hasWrongEffect;
}

/** An application may acknowledge and ignore the calls of a session that it has lost. */
export function* probeLostSessions(
  { actors: { lookups, effects, lostSessions }, isOver }: Pick<DrainOptions, "actors" | "isOver">,
  { limitMs }: Pick<DrainLine, "limitMs">,
): Routine<Pick<DrainLine, "effects">> {
  if (lostSessions === undefined) return {};
  const evidence = [lookups?.evidence() ?? [], effects?.evidence() ?? []].flat();
  const inquiry = { evidence, limitMs, isOver };
  const undecided = yield* lostSessions.findUndecided(inquiry);
  lookups?.recordUndecided(undecided);
  if (lookups)
    yield* lookups.withdrawBlind((session, write) => lostSessions.works(session, write, inquiry));
  return effects ? { effects: effects.withUndecided(undecided) } : {};
}

/** Waits for one more limit each time the backlog is still shrinking. A job that is stuck shows once the others are done. */
function* whileShrinking(
  options: DrainOptions,
  stage: DrainLine["stage"],
  given?: string,
): Routine<Omit<DrainLine, "invariants">> {
  for (let period = 1; ; period++) {
    const line = yield* untilDrained(options, stage, given);
    if (!line.isBehind) return line;
    const totalMs = backlogLimits.periods * line.limitMs;
    if (period === backlogLimits.periods) return { ...line, excuse: behindExcuse(totalMs) };
    options.onProgress?.(`the backlog is shrinking; waiting up to ${durationText(totalMs)} in all`);
  }
}

/** The commands must hold before and after a round of all lookups, because a late job could change an object that was correct. */
function* untilDrained(
  options: DrainOptions,
  stage: DrainLine["stage"],
  given?: string,
): Routine<Omit<DrainLine, "invariants">> {
  const { actors, isOver, onProgress, system } = options;
  const { lookups } = actors;
  const commands = system.commandChecks?.drained ?? [];
  const limitMs = system.timeouts?.drainMs ?? drainDefaultMs;
  const deadline = new Deadline(options.clock, limitMs);
  // Without `drained`, nothing shows a job that waits for its retry, and that job could still do damage.
  const isBlind =
    (stage === "end" || options.awaitsRepeats) && system.commandChecks?.drained.length === 0;
  const backlog = new Backlog();
  let retries = new Deadline(options.clock, warmUpRetryMs);
  let [unsettled, failed, final] = [0, 0, 0];
  for (let round = 0; ; round++) {
    const isLast = deadline.isDue();
    let drained = yield* runAll(options, commands);
    const all = isLast || (unsettled === 0 && drained.every(holds));
    if (lookups !== undefined && !isOver()) {
      const seen = yield* resultOf<Round>((done) => lookups.poll({ all }, done));
      ({ unsettled, failed, final } = seen);
      backlog.add("advances", -seen.advances, deadline.used());
      const isIdle = drained.length > 0 && drained.every(holds);
      if (!isIdle) backlog.add("hints", -seen.hints, deadline.used());
    }
    let missing = 0;
    const isSettled = (): boolean => all && unsettled + missing === 0 && drained.every(holds);
    if (isSettled()) drained = yield* runAll(options, commands);
    const effects = actors.effects && (yield* actors.effects.read());
    missing = countMissing(effects);
    const line = { stage, limitMs, drained, ...(effects && { effects }) };
    const isUnreachable =
      isEntryGone(options) && (!lookups || failed >= Math.max(unsettled, 1)) && missing === 0;
    const isFinal = isUnreachable && (yield* areOtherChecksFinal(options, drained));
    if (isSettled() && isBlind && !isLast && !isFinal && !isOver()) {
      onProgress?.(
        `waiting ${durationText(limitMs)} for late retries. To finish sooner, add \`drained\` or lower \`timeouts.drain\``,
      );
      while (!deadline.isDue() && !isOver()) yield* sleep(pollMs);
      continue;
    }
    if (isSettled() || isOver()) return { ...line, outcome: "drained" };
    // One finding ends the warm-up, and no wait brings back a result.
    if (stage === "warm-up" && final > 0 && final === unsettled + missing && drained.every(holds))
      return { ...line, outcome: "stuck" };
    if (isFinal) {
      onProgress?.("not waiting for background work, because the entry is down for good");
      return { ...line, excuse: given, outcome: given ? "progressing" : "stuck" };
    }

    backlog.add("lookups", unsettled, deadline.used());
    backlog.add("effects", missing, deadline.used());
    for (const [at, { output }] of drained.entries())
      if (output !== undefined) backlog.addOutput(String(at), output, deadline.used());
    if (!drained.some(({ error }) => error)) retries = new Deadline(options.clock, warmUpRetryMs);
    else if (stage === "warm-up" && retries.isDue())
      return { ...line, outcome: "progressing", excuse: "a `drained` command failed" };
    // A stall is reported only after it has ended, so the deadline may have moved during this round.
    if (isLast && deadline.isDue()) {
      const excuse =
        given ??
        deadline.excuse(drained.length === 0 || !drained.every(holds)) ??
        whyUncounted(commands, drained);
      if (backlog.isShrinking) return { ...line, outcome: "progressing", isBehind: true };
      return { ...line, excuse, outcome: excuse ? "progressing" : "stuck" };
    }
    if (round % roundsPerProgressLine === 2) {
      const busy = drained.find((one) => !holds(one));
      const what = busy
        ? describeCommand(busy)
        : `${plural(unsettled + missing, "object")} without a correct final state`;
      onProgress?.(`waiting up to ${durationText(limitMs)} for the system to drain: ${what}`);
    }
    yield* sleep(pollMs);
  }
}

/** Whether more time cannot change the commands and the effects, which do not need the entry. */
function* areOtherChecksFinal(
  options: DrainOptions,
  drained: readonly CommandRecord[],
): Routine<boolean> {
  const { actors, system, isGone = () => false } = options;
  const { invariants = [] } = system.commandChecks ?? {};
  const isFinal = (one: CommandRecord): boolean => (one.error ? isGone(one.node) : holds(one));
  if (!drained.every(isFinal)) return false;
  // Unless `drained` rules it out, a job in another service may still do damage.
  const isIdle = drained.length > 0 && drained.every(holds);
  const seesJobs = actors.effects || invariants.some(({ nodes }) => !nodes.every(isGone));
  if (seesJobs && !isIdle) return false;
  return (yield* runAll(options, invariants)).every(isFinal);
}

export function* runAll(
  { runCheck, isOver }: DrainOptions,
  checks: readonly CommandCheck[],
): Routine<CommandRecord[]> {
  const records: CommandRecord[] = [];
  for (const { nodes, run, expect, ...check } of checks) {
    for (const node of nodes) {
      if (isOver()) return [];
      assert(runCheck !== undefined, "an application runs in containers");
      const outcome = yield* resultOf<CommandOutcome>((done) => runCheck(node, run, done));
      const end = outcome.error === undefined ? { output: comparable(outcome.output) } : outcome;
      records.push({ ...check, node, expect: comparable(expect), ...end });
    }
  }
  return records;
}

/** With `***` for each secret, a wrong one would equal the expected one. */
function comparable(output: string): string {
  return hideInField("", withoutEscapes(output), hashed);
}

function capped(record: CommandRecord): CommandRecord {
  if (record.error !== undefined)
    return { ...record, error: truncated(record.error, outputCharsMax) };
  return { ...record, output: truncated(record.output, record.expect.length + outputCharsMax) };
}
