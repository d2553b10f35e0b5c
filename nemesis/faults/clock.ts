import type { ClockSetting, Done } from "../../cluster/interfaces/control.ts";
import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import { byName, collectByName, forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import { marked } from "../effect.ts";
import type { Fault, FaultContext, Instance } from "../fault.ts";
import { queryStatus } from "../probes/status-probe.ts";
import {
  amountSchema,
  drawNumber,
  durationSchema,
  rateSchema,
  signedDurationSchema,
} from "../targets/draw-numbers.ts";
import { drawNodes, nodesSchema, whyAsleep } from "../targets/select-nodes.ts";
import { startStrobe, stopStrobe } from "./shared/strobe.ts";

/** The time between the two clock reads that measure the rate. */
const readsApartMs = 500;
/** How far a correct clock may be off for other reasons, such as rounding or a slow machine. */
const toleranceMs = 50;
/** How far a skewed clock may be from the requested setting, because drivers set it through files. */
const inexactMs = 500;
const tooSmall = "the skew is too small to measure";

const settingSchema = {
  title: "a mapping with offsetMs and rate",
  type: "object",
  additionalProperties: false,
  properties: { offsetMs: { type: "number" }, rate: { type: "number", exclusiveMinimum: 0 } },
};

/**
 * Skews the wall clock of its targets by an offset, and then runs it at a different rate. With `strobe`, the clock jumps back
 * and forth at that interval. Each target gets its own random values. Monotonic time never changes, so the timeouts of a
 * correct system are unaffected.
 *
 * A node has at most one clock fault at a time.
 */
export const fault: Fault = {
  name: "clock",
  summary: "Cause clock skew or clock drift on nodes",
  examples: [
    "{ fault: clock, nodes: minority, offset: -90s..90s, rate: 0.5..2, every: 10s, for: 5s }",
    "{ fault: clock, nodes: leader, offset: 30s, strobe: 200ms, every: 15s, for: 3s }",
  ],
  color: "amber",
  needs: "clock",
  parameters: {
    nodes: nodesSchema,
    offset: {
      ...signedDurationSchema,
      description: "How far the wall clock jumps. A negative value sets it back. Default: `0s`.",
    },
    rate: {
      ...rateSchema,
      description: "The speed of the wall clock, as a factor of the true speed. Default: `1`.",
    },
    strobe: {
      ...durationSchema,
      description:
        "The interval at which the clock switches between the skewed time and the true time. Default: no switching.",
    },
  },
  required: [],

  resolve(view, parameters, rng) {
    const asleep = whyAsleep(view);
    const targets = drawNodes(parameters["nodes"], view, rng, (node) =>
      marked(view.effects, "skewed").some((one) => one.node === node)
        ? "already skewed"
        : asleep(node),
    );
    if (typeof targets === "string") return targets;
    const skewed = targets.map((node) => ({
      node,
      setting: {
        offsetMs: drawNumber(parameters["offset"], rng, 0),
        rate: drawNumber(parameters["rate"], rng, 1, 1000),
      },
    }));
    if (skewed.some(({ setting }) => !isVisible(setting))) return tooSmall;
    const strobeMs = drawNumber(parameters["strobe"], rng, 0);
    const settings = Object.fromEntries(skewed.map(({ node, setting }) => [node, { ...setting }]));
    const detail = { ...settings, ...(strobeMs > 0 && { strobeMs }) };
    return { targets, detail, effect: { skewed } };
  },

  detail: (nodes) => ({ strobeMs: amountSchema, ...byName(nodes, () => settingSchema) }),

  effectOf({ targets, detail, effect: { skewed = [] } }) {
    const settings = targets.flatMap((node) => {
      const written = detail[node] as Partial<ClockSetting> | undefined;
      const setting = written && { offsetMs: 0, rate: 1, ...written };
      return setting === undefined ? skewed.filter((one) => one.node === node) : { node, setting };
    });
    const isSeen = settings.some(({ setting }) => isVisible(setting));
    return isSeen ? { skewed: settings } : tooSmall;
  },

  inject({ control, clock }, instance, done) {
    const { detail, effect } = instance;
    const skewed = effect.skewed ?? [];
    const skew = (set: Done): void =>
      forEach(skewed, ({ node, setting }, next) => control.setClock(node, setting, next), set);
    const strobeMs = Number(detail["strobeMs"] ?? 0);
    if (strobeMs > 0) {
      startStrobe(clock, instance, strobeMs, (count) => {
        if (count % 2 === 0) skew(ignore);
        else setTrue(control, skewed, ignore);
      });
    }
    skew(done);
  },

  heal({ control }, instance, done) {
    stopStrobe(instance);
    setTrue(control, instance.effect.skewed ?? [], done);
  },

  probe(context, { targets }, done) {
    const read = (node: NodeName, next: (reading: Reading | null) => void): void =>
      readTwice(context, node, next);
    collectByName(targets, read, (readings) => done(null, readings));
  },

  judge({ effect, detail }, looks) {
    const isStrobing = detail["strobeMs"] !== undefined;
    const verdicts = (effect.skewed ?? []).map(({ node, setting }) => {
      const before = readingOf(looks.before[node]);
      const during = readingOf(looks.during[node]);
      const after = readingOf(looks.after[node]);
      const areRead = before !== null && during !== null;
      const hasSkew = areRead && isSkewed(setting, before, during);
      // A strobing clock shows the true time half of the time.
      const isBetweenJumps = areRead && isStrobing && !hasSkew && isBack(before, during);
      return {
        isRead: areRead && !isBetweenJumps,
        isSkewed: hasSkew,
        isHealed:
          after !== null &&
          (isBack(before ?? truth, after) ||
            // The nodes' host may have a different wall clock from ours. Without a baseline, check that the clock moved back.
            (before === null && during !== null && isSkewed(undoing(setting), during, after))),
        text: () => `${node} ${show(before)} before, ${show(during)} during, ${show(after)} after`,
      };
    });
    return {
      // A node that another fault stopped is no evidence either way.
      effective: verdicts.some(({ isRead }) => isRead)
        ? verdicts.every(({ isRead, isSkewed }) => isSkewed || !isRead)
        : null,
      healed: verdicts.every(({ isHealed }) => isHealed),
      evidence: () =>
        `wall clocks compared with Whitewater's: ${verdicts.map(({ text }) => text()).join("; ")}`,
    };
  },
};

type Skewed = NonNullable<Instance["effect"]["skewed"]>;

function setTrue(control: FaultContext["control"], skewed: Skewed, done: Done): void {
  const trueClock = { offsetMs: 0, rate: 1 };
  forEach(skewed, ({ node }, next) => control.setClock(node, trueClock, next), done);
}

/** The next jump makes up for a failed one, and the probes decide the result. */
function ignore(): void {}

/** A node's wall clock compared with ours, as plain JSON. */
type Reading = {
  /** Our monotonic clock at the first read, milliseconds. */
  readonly atMs: number;
  /** The node's clock minus ours at the first read. */
  readonly skewMs: number;
  /** The error bound of `skewMs`: half a round trip plus rounding. */
  readonly boundMs: number;
  /** The node's milliseconds per local millisecond. */
  readonly rate: number;
  readonly rateBound: number;
};

type Read = Omit<Reading, "rate" | "rateBound">;

function readOnce(context: FaultContext, node: NodeName, done: (read: Read | null) => void): void {
  const { clock, control } = context;
  const sentNs = clock.now();
  const onRead = (wallMs: number | null | undefined): void => {
    if (wallMs === null || wallMs === undefined) {
      done(null);
      return;
    }
    const halfTripMs = (clock.now() - sentNs) / 2e6;
    done({
      atMs: sentNs / 1e6 + halfTripMs,
      skewMs: wallMs - (clock.wallMs() - halfTripMs),
      boundMs: halfTripMs + 1,
    });
  };
  if (control.readClock !== undefined) control.readClock(node, (_error, wallMs) => onRead(wallMs));
  else
    queryStatus(context, node, (probe) =>
      onRead(probe.kind === "answers" ? probe.status.wallMs : null),
    );
}

/** The result is null unless the node responded to both reads. */
function readTwice(
  context: FaultContext,
  node: NodeName,
  done: (reading: Reading | null) => void,
): void {
  readOnce(context, node, (first) => {
    if (first === null) {
      done(null);
      return;
    }
    const readAgain = (): void =>
      readOnce(context, node, (second) => done(second && withRate(first, second)));
    context.clock.setTimer(readsApartMs, readAgain);
  });
}

function withRate(first: Read, second: Read): Reading {
  const passedMs = second.atMs - first.atMs;
  return {
    ...first,
    rate: 1 + (second.skewMs - first.skewMs) / passedMs,
    rateBound: (first.boundMs + second.boundMs) / passedMs,
  };
}

function readingOf(value: Json | undefined): Reading | null {
  return (value ?? null) as Reading | null;
}

/** The baseline to assume if the first probe saw nothing: the node's clock agreed with ours. */
const truth = { skewMs: 0, boundMs: 0 };

function isVisible({ offsetMs, rate }: ClockSetting): boolean {
  return Math.abs(offsetMs) >= 2 * toleranceMs || Math.abs(rate - 1) >= 0.05;
}

/** The change that a clock undergoes when the setting is removed. */
function undoing({ offsetMs, rate }: ClockSetting): ClockSetting {
  return { offsetMs: -offsetMs, rate: 2 - rate };
}

/**
 * Whether the skew changed between the two probes as offset and rate predict, and either the change or the different rate is
 * beyond the measurement error.
 */
function isSkewed({ offsetMs, rate }: ClockSetting, before: Reading, during: Reading): boolean {
  const movedMs = during.skewMs - before.skewMs;
  const uncertainMs = before.boundMs + during.boundMs + inexactMs;
  const driftMs = (rate - 1) * (during.atMs - before.atMs);
  const isExpected =
    movedMs >= offsetMs + Math.min(0, driftMs) - uncertainMs &&
    movedMs <= offsetMs + Math.max(0, driftMs) + uncertainMs;
  const hasMoved = Math.abs(movedMs) > before.boundMs + during.boundMs + toleranceMs / 2;
  const runsOff = Math.abs(during.rate - 1) > during.rateBound && rate !== 1;
  return isExpected && (hasMoved || runsOff);
}

function isBack(before: Pick<Reading, "skewMs" | "boundMs">, after: Reading): boolean {
  return Math.abs(after.skewMs - before.skewMs) <= before.boundMs + after.boundMs + toleranceMs;
}

function show(reading: Reading | null): string {
  if (reading === null) return "not measured";
  const { skewMs, boundMs, rate } = reading;
  return `off by ${Math.round(skewMs)} ms (±${Math.ceil(boundMs)}, rate ${rate.toFixed(2)})`;
}
