import type { Op } from "porcupine-ts";
import { isReadOnly, messageOf } from "porcupine-ts/internal";
import { matchLines } from "porcupine-ts/node";
import type { Control } from "../../../interfaces/control.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { Clock, NodeName } from "../../../interfaces/node-env.ts";
import type { RunEvent, RunEvents, Trigger } from "../../../interfaces/run-events.ts";
import type { StatusProbe } from "../../../interfaces/system.ts";
import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import { sampleEvents } from "./sample-events.ts";
import { trackLeader, trackPromotions } from "./track-leader.ts";
import { watchRoles } from "./watch-roles.ts";

export type EventOptions = {
  /** All triggers of the workload. The leader must be known before anything waits for a new one. */
  readonly triggers: readonly Trigger[];
  readonly control: Pick<Control, "nodes" | "listen" | "isReady" | "clientTraffic">;
  readonly clock: Clock;
  readonly status: (node: NodeName, done: (probe: StatusProbe) => void) => void;
  readonly isSimulated: boolean;
  /** Whether the cluster may have several leaders. */
  readonly isDivided?: () => boolean;
  /** For the watches that bring no random numbers of their own. */
  readonly rng?: Rng;
  /** Whether a fault is counting client traffic as its evidence. Never called during the constructor or `watch`. */
  readonly needsQuiet: () => boolean;
  /** Gets every log line. */
  readonly onLog?: ((line: string) => void) | undefined;
  /** Called when a log pattern takes too long. */
  readonly onFailure: (error: Error) => void;
};

/** `leader` also reports the first leader. The trigger `new leader` reports only later ones. */
type Kind = Trigger["kind"] | "leader";
type Watcher = (event: RunEvent) => void;
type Sampler = (node: NodeName, kind: string) => void;
type Select = (events: readonly RunEvent[]) => readonly RunEvent[];

const pollMs = { real: 100, simulated: 10 } as const;
/** More than 0, because a replay would inject a fault before the step that caused it in the same nanosecond. */
const deliveryMs = 0.001;
/** Only the start of a longer line is matched. */
const lineCharsMax = 4096;

/**
 * Detects the events that triggers wait for (`when` and `until` in a workload), such as a new leader, a log line or a restart. It
 * sends no request and sets no timer until a trigger needs one.
 */
export class EventSource implements RunEvents {
  readonly #options: EventOptions;
  readonly #everyMs: number;
  readonly #watchers = new Map<Kind, Set<Watcher>>();
  /** Protocol events are so frequent that they are sampled before they are collected. */
  readonly #samplers = new Map<Sampler, readonly string[] | null | undefined>();
  /** Caches the samplers that watch each kind. */
  readonly #samplersOfKind = new Map<string, readonly Sampler[]>();
  /** The restarts that no `ready` event has followed yet. */
  readonly #restarts = new Map<NodeName, { isProbed: boolean }>();
  #roles: { stop(): void } | null = null;
  #leader: NodeName | null = null;
  #isStopped = false;

  constructor(options: EventOptions) {
    this.#options = options;
    this.#everyMs = options.isSimulated ? pollMs.simulated : pollMs.real;
    options.control.listen?.({
      onStart: (node) => this.#onStart(node),
      onLog: (node, line) => {
        options.onLog?.(line);
        this.#emit("log", node, line);
      },
      onFailure: options.onFailure,
      ...(options.triggers.some(({ kind }) => kind === "event") && {
        onEvent: (node, kind) => {
          for (const sample of this.#samplersOf(kind)) sample(node, kind);
        },
      }),
    });
    if (options.triggers.some(({ kind }) => kind === "new leader")) this.#followLeader();
  }

  readonly watch: RunEvents["watch"] = (trigger, onEvent, rng = this.#options.rng) => {
    const { watcher, cancel } = this.#add(trigger.kind, selectorOf(trigger), onEvent);
    if (trigger.kind === "new leader") this.#followLeader();
    if (trigger.kind === "ready") this.#probeRestarted();
    if (trigger.kind !== "event") return cancel;
    const { clock } = this.#options;
    const fires = sampleEvents(trigger, clock, rng ?? createRng(0));
    const sample = (node: NodeName, kind: string): void => {
      if (fires(kind)) watcher({ node, kind, atNs: clock.now() });
    };
    this.#samplers.set(sample, trigger.events);
    this.#samplersOfKind.clear();
    return () => {
      this.#samplers.delete(sample);
      this.#samplersOfKind.clear();
      cancel();
    };
  };

  /** Calls `onLeader` with the current leader as soon as it is known, and then with each new one. */
  readonly onLeader = (onLeader: (node: NodeName) => void): (() => void) => {
    const onEvent = ({ node }: RunEvent) => node !== null && onLeader(node);
    const { watcher, cancel } = this.#add("leader", all, onEvent);
    if (this.#leader !== null) watcher({ node: this.#leader, atNs: this.#options.clock.now() });
    this.#followLeader();
    return cancel;
  };

  /** Takes each line of the history. */
  readonly push = (op: Op): void => {
    if (op.type === "ok" && this.#isWatched("writes") && !isReadOnly(op))
      this.#emit("writes", op.node ?? null);
    if (op.type === "ok" && this.#isWatched("operations"))
      this.#emit("operations", op.node ?? null);
  };

  /** Ends all watches and status requests. */
  readonly stop = (): void => {
    this.#isStopped = true;
    this.#watchers.clear();
    this.#roles?.stop();
  };

  #samplersOf(kind: string): readonly Sampler[] {
    let samplers = this.#samplersOfKind.get(kind);
    if (samplers === undefined) {
      const watches = (one: Sampler): boolean => this.#samplers.get(one)?.includes(kind) ?? true;
      samplers = [...this.#samplers.keys()].filter(watches);
      this.#samplersOfKind.set(kind, samplers);
    }
    return samplers;
  }

  #isWatched(kind: Kind): boolean {
    return (this.#watchers.get(kind)?.size ?? 0) > 0;
  }

  #emit(kind: Kind, node: NodeName | null, line?: string): void {
    if (!this.#isWatched(kind)) return;
    const event = { node, atNs: this.#options.clock.now(), ...(line !== undefined && { line }) };
    for (const watcher of this.#watchers.get(kind) ?? []) watcher(event);
  }

  /** Adds a watcher that collects its events, and passes on the selected ones from a timer. */
  #add(kind: Kind, select: Select, onEvent: Watcher): { watcher: Watcher; cancel: () => void } {
    const pending: RunEvent[] = [];
    const watchers = this.#watchers.get(kind) ?? new Set();
    const cancel = (): void => void watchers.delete(watcher);
    const isActive = (): boolean => !this.#isStopped && watchers.has(watcher);
    const deliver = (): void => {
      let selected: readonly RunEvent[] = [];
      try {
        if (isActive()) selected = select(pending.splice(0));
      } catch (error) {
        cancel();
        this.#options.onFailure(new InputError(messageOf(error)));
      }
      for (const event of selected) if (isActive()) onEvent(event);
    };
    const watcher: Watcher = (event) => {
      if (pending.push(event) === 1) this.#options.clock.setTimer(deliveryMs, deliver);
    };
    if (!this.#isStopped) this.#watchers.set(kind, watchers.add(watcher));
    return { watcher, cancel };
  }

  /** Only a proxy that counts client requests can mistake status requests for them. */
  readonly #isPaused = (): boolean =>
    this.#options.control.clientTraffic !== undefined && this.#options.needsQuiet();

  #followLeader(): void {
    if (this.#roles !== null || this.#isStopped) return;
    const { control, clock, status } = this.#options;
    const [leaderAfter, isPromotion] = [trackLeader(), trackPromotions()];
    const onChange: Parameters<typeof watchRoles>[0]["onChange"] = (report) => {
      const [before, only, isPromoted] = [this.#leader, leaderAfter(report), isPromotion(report)];
      const isDivided = this.#options.isDivided?.() === true;
      if (isDivided ? report.role !== "leader" : only === before) return;
      this.#leader = isDivided ? report.node : only;
      this.#emit("leader", this.#leader);
      if (isDivided ? isPromoted : before !== null) this.#emit("new leader", this.#leader);
    };
    const polling = { nodes: control.nodes, everyMs: this.#everyMs, isPaused: this.#isPaused };
    // From a timer, because the nemesis may not exist yet.
    const timer = clock.setTimer(0, () => {
      this.#roles = watchRoles({ ...polling, clock, status, onChange });
    });
    this.#roles = { stop: () => timer.cancel() };
  }

  /** A script restarts a node before it waits for `ready`, so the latest restart is kept even if nobody watches. */
  #onStart(node: NodeName): void {
    this.#emit("restart", node);
    if (!this.#isWatched("ready")) this.#restarts.clear();
    this.#restarts.set(node, { isProbed: false });
    this.#probeRestarted();
  }

  #probeRestarted(): void {
    if (!this.#isWatched("ready")) return;
    const { control, clock, status } = this.#options;
    const { isReady = (_node, done) => done(true) } = control;
    for (const [node, restart] of this.#restarts) {
      if (restart.isProbed) continue;
      const isWanted = (): boolean => {
        restart.isProbed = this.#isWatched("ready") && this.#restarts.get(node) === restart;
        return restart.isProbed;
      };
      const again = (): void => void clock.setTimer(this.#everyMs, probe);
      const onStatus = ({ kind }: StatusProbe): void => {
        if (!isWanted()) return;
        if (kind !== "answers") again();
        else if (this.#restarts.delete(node)) this.#emit("ready", node);
      };
      const probe = (): void => {
        if (!isWanted()) return;
        isReady(node, (isUp) => (isUp && !this.#isPaused() ? status(node, onStatus) : again()));
      };
      restart.isProbed = true;
      clock.setTimer(0, probe);
    }
  }
}

const all: Select = (events) => events;

function selectorOf(trigger: Trigger): Select {
  if (trigger.kind === "log") return logSelector(new RegExp(trigger.pattern));
  if (!("count" in trigger)) return all;
  let count = 0;
  return (events) => events.filter(() => ++count % trigger.count === 0);
}

function logSelector(pattern: RegExp): Select {
  const startOf = ({ line = "" }: RunEvent): string => line.slice(0, lineCharsMax);
  return (events) => {
    const matches = new Set(matchLines(pattern, events.map(startOf)));
    return events.filter((event) => matches.has(startOf(event)));
  };
}
