import type { Op } from "porcupine-ts";
import { isReadOnly, Outages } from "porcupine-ts/internal";
import {
  type Effects,
  followEffects,
} from "../../../../workloads/src/clients/application/effects.ts";
import type { LostSessions } from "../../../../workloads/src/clients/application/lost-sessions.ts";
import type { Generator } from "../../../../workloads/src/clients/generator.ts";
import {
  followInterruptedWrites,
  type InterruptedWrites,
} from "../../../../workloads/src/clients/interrupted-writes.ts";
import type { Journal } from "../../../../workloads/src/clients/recorder.ts";
import type { Control } from "../../../interfaces/control.ts";
import type { RunContext } from "../../run-request.ts";
import { whyNoLastWrite } from "../../verdict/claims/last-write.ts";
import { LogTemplates } from "../watch/log-templates.ts";
import { BurstMeter } from "./burst-meter.ts";
import type { createCustomCalls } from "./custom-calls.ts";

/** The observers that follow the history line by line, and that the stages of a run consult. */
export type Followers = {
  /** Present if a stand-in has a route to check. */
  readonly effects?: Effects | undefined;
  readonly lostSessions?: LostSessions;
  readonly meter: BurstMeter;
  /** Present if the run ends with a last write. */
  readonly interrupted?: InterruptedWrites | undefined;
  /** Present in a search. */
  readonly logTemplates?: LogTemplates | undefined;
  /** Stays empty in the simulator, where waiting for an outage to end would change the run of a seed. */
  readonly outages: Outages;
};

/** Takes each line of the history. */
type Observer = { push(op: Op): void };

/** Creates the followers. `observers` are those that this run feeds, in order. */
export function followHistory(
  { workload, system, terms, generator }: RunContext & { readonly generator: Generator },
  custom: ReturnType<typeof createCustomCalls>,
  control: Control,
): Followers & { readonly observers: readonly (Observer | undefined)[] } {
  const [outages, meter] = [new Outages(isReadOnly), new BurstMeter()];
  const writesLast = workload.after.lastWrite && whyNoLastWrite({ ...terms, workload }) === null;
  const interrupted = writesLast ? followInterruptedWrites(generator) : undefined;
  const effects = followEffects(system.explorable?.effectRoutes, control.calls);
  const logTemplates =
    terms.isRealCluster && workload.nemesis.episodes ? new LogTemplates() : undefined;
  return {
    lostSessions: custom.lostSessions,
    outages,
    meter,
    interrupted,
    effects,
    logTemplates,
    observers: terms.isRealCluster ? [interrupted, effects, custom, outages, meter] : [interrupted],
  };
}

/** A journal that passes each line on to the observers, after it has written that line. */
export function alsoTo(journal: Journal, given: readonly (Observer | undefined)[]): Journal {
  const observers = given.filter((one) => one !== undefined);
  return {
    append: (op) => {
      journal.append(op);
      for (const observer of observers) observer.push(op);
    },
  };
}
