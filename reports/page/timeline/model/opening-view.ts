import type { ViewModel } from "../../../view-model.ts";
import { isByPosition, nsPerPosition } from "../../../wording/notation.ts";
import { between, frame, type Viewport } from "./viewport.ts";

export type Run = Pick<ViewModel, "endNs" | "focuses"> & Partial<Pick<ViewModel, "bands">>;

/** The minimum initial range around an anomaly, which is enough to show the nearby faults and elections. */
const homeSpanNs = 3e9;
const homePositions = 40;

/** The timeline's initial range: around an anomaly and its suspect, or the whole run if no anomaly has a time. */
export function homeOf({ endNs, focuses, bands = [] }: Run, anomaly: number): Viewport {
  const focus = focuses[anomaly];
  const cause = focus?.suspect && bands.find(({ id }) => id === focus.fault);
  const core = cause ? withCause(focus, cause) : coreStretch(focus);
  if (core === null) return { from: 0, to: endNs };
  const near = frame(core.from, core.to, endNs);
  const middle = (core.from + core.to) / 2;
  const spanMin = isByPosition() ? homePositions * nsPerPosition : homeSpanNs;
  if (near.to - near.from >= spanMin) return near;
  return between(middle - spanMin / 2, middle + spanMin / 2, endNs);
}

/** From the start of the fault, or from an earlier call that it harmed. A failure that was noticed much later is left out. */
function withCause({ at }: Run["focuses"][number], fault: Viewport): Viewport {
  const moment = at === null || at > fault.to + homeSpanNs ? fault.to : at;
  return { from: Math.min(fault.from, moment), to: Math.max(fault.from, moment) };
}

/** From the first call to the last return of the contradicting operations. Null if nothing has a time. */
export function coreStretch(focus: Run["focuses"][number] | undefined): Viewport | null {
  if (focus === undefined) return null;
  const core = focus.operations.filter(({ part }) => part !== "context");
  const times = core.flatMap(({ call, return: returned }) => [call, returned ?? call]);
  if (core.length === 0 && focus.at !== null) times.push(focus.at);
  if (times.length === 0) return null;
  return { from: Math.min(...times), to: Math.max(...times) };
}

/** When the operation that cannot be ordered was called, or when the anomaly happened. */
export function momentOf(focus: Run["focuses"][number] | undefined): number {
  const culprit = focus?.operations.find(({ part }) => part === "culprit");
  return culprit?.call ?? focus?.at ?? focus?.from ?? 0;
}
