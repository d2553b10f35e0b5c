import { isReadOnly, Outages } from "porcupine-ts/internal";
import type { Leadership } from "../../../../nemesis/verdict/leadership.ts";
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

/** The observers that the stages of a run consult. */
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

/** The observers of the history's lines, and the journal that feeds them. */
export function followHistory(
  { workload, system, terms, generator }: RunContext & { readonly generator: Generator },
  custom: ReturnType<typeof createCustomCalls>,
  { control, journal }: { readonly control: Control; readonly journal: Journal },
): Followers & { readonly followed: Journal } {
  const [outages, meter] = [new Outages(isReadOnly), new BurstMeter()];
  const writesLast = workload.after.lastWrite && whyNoLastWrite({ ...terms, workload }) === null;
  const interrupted = writesLast ? followInterruptedWrites(generator) : undefined;
  const base = interrupted ? alsoTo(interrupted, journal) : journal;
  const effects = followEffects(system.explorable?.effectRoutes, control.calls);
  const real = alsoTo(
    meter,
    alsoTo(outages, alsoTo(custom, effects ? alsoTo(effects, base) : base)),
  );
  const logTemplates =
    terms.isRealCluster && workload.nemesis.episodes ? new LogTemplates() : undefined;
  const followed = terms.isRealCluster ? real : base;
  return {
    lostSessions: custom.lostSessions,
    outages,
    meter,
    interrupted,
    effects,
    logTemplates,
    followed,
  };
}

export function alsoTo(observer: Pick<Leadership, "push">, journal: Journal): Journal {
  return {
    append: (op) => {
      journal.append(op);
      observer.push(op);
    },
  };
}
