// Assembles a simulated cluster from its nodes, network, disks and clocks. An incarnation is a node's process, from one start
// to the next exit or kill. A frame is a message between nodes.
import type { Recorded } from "../../../../nemesis/actor/exact-replay.ts";
import type { WorldState } from "../../../../nemesis/probes/state-probe.ts";
import type { ClientTraffic, Control } from "../../../interfaces/control.ts";
import type { Counters } from "../../../interfaces/counters.ts";
import type { Exit } from "../../../interfaces/exits.ts";
import type {
  ClientEnv,
  FileContent,
  NodeEnv,
  NodeName,
  Timer,
  TraceRecord,
} from "../../../interfaces/node-env.ts";
import type { Pace } from "../../../interfaces/pace.ts";
import type { NodeConfig, NodeOptions, NodeProgram } from "../../../interfaces/program.ts";
import type { NodeListener } from "../../../interfaces/run-events.ts";
import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import type { BackgroundFaults } from "./background-faults.ts";
import { SimClients } from "./clients.ts";
import { addCall, Call, nodeClock, trueClock } from "./clocks.ts";
import { createControl } from "./control.ts";
import { ByteImage } from "./disk/byte-image.ts";
import { DiskQueue } from "./disk/disk-queue.ts";
import { FaultyDisk } from "./disk/faulty-disk.ts";
import { RecordImage } from "./disk/record-image.ts";
import type { Engine } from "./engine.ts";
import { EventQueue } from "./event-queue.ts";
import { HeapQueue } from "./heap-queue.ts";
import type { LateRequests } from "./late-requests.ts";
import { NemesisDraws } from "./nemesis-draws.ts";
import { SimNetwork } from "./network.ts";
import { type OnProtocolEvent, ProtocolEvents } from "./protocol-events.ts";
import { between, type Source } from "./random-draws.ts";
import { ended, type Incarnation, SimNode } from "./sim-node.ts";

export type WorldOptions<Rules> = {
  readonly program: NodeProgram<Rules>;
  /** The program's own rules, or the rules with a planted bug. */
  readonly rules: Rules;
  readonly nodes: readonly NodeName[];
  readonly options: NodeOptions;
  readonly seed: number | string;
  readonly background: BackgroundFaults;
  /** Whether frames, records and bodies go through their real encodings, and are damaged at the byte level. */
  readonly codecs: boolean;
  /** Whether each link and client has its own random stream, so that extra traffic on one does not change the delays of others. */
  readonly separatesStreams?: boolean;
  /** Present if the nodes run a user's program. It fires the events, either under a watchdog or in step with real time. */
  readonly pace?: Pace | undefined;
  /** Receives the record itself rather than a copy, and must not modify it. */
  readonly onTrace?: (node: NodeName, inc: number, record: TraceRecord) => void;
  readonly onLog?: (node: NodeName, line: string) => void;
};

export function createWorld<Rules>(options: WorldOptions<Rules>): World {
  return new World(options);
}

/** A cluster in virtual time, starting at its boot. The same options give the same world. */
export class World {
  readonly control: Control;
  readonly clientEnv: ClientEnv;
  /** Returns the environment of one client of the load. */
  readonly openClientEnv: (process: number) => ClientEnv;
  /** For the nemesis. Its requests use separate random numbers, so an extra probe changes nothing for the clients. */
  readonly nemesisEnv: ClientEnv;
  /** For the requests behind triggers. They use no random numbers, so a replay can omit them. */
  readonly eventsEnv: ClientEnv & { readonly state: WorldState };
  /** Like `nemesisEnv`, for one fault. It records the random numbers that it uses, and uses `draws` again in a replay. */
  readonly openFaultEnv: (draws: string | undefined) => ClientEnv & Recorded;
  readonly #options: WorldOptions<unknown>;
  readonly #config: NodeConfig;
  readonly #engine: Engine;
  readonly #nodes: ReadonlyMap<NodeName, SimNode>;
  readonly #network: SimNetwork;
  readonly #rng: Rng;
  readonly #protocol = new ProtocolEvents();
  #exits: Exit[] = [];
  #listener: NodeListener | null = null;

  constructor(options: WorldOptions<unknown>) {
    const { nodes: names, background, codecs, separatesStreams } = options;
    this.#options = options;
    this.#config = { nodes: names, options: options.options };
    this.#rng = createRng(options.seed).fork("world");
    const engine: Engine = {
      queue: options.pace ? new HeapQueue() : new EventQueue(),
      running: null,
    };
    this.#engine = engine;
    const nodes = new Map(names.map((name) => [name, this.#createNode(name)]));
    this.#nodes = nodes;
    this.#network = new SimNetwork(engine, [...nodes.values()], {
      rng: this.#rng.fork("network"),
      background: background.network,
      codecs,
      separatesStreams,
    });
    this.control = createControl({
      engine,
      nodes,
      network: this.#network,
      start: (node) => this.#start(node),
      listen: (listener) => {
        this.#listener = listener;
        if (listener.onEvent !== undefined) this.onEvent(listener.onEvent);
      },
    });
    const clock = trueClock(engine);
    const openEnv = (rng: Source, delays = background.clients, late?: LateRequests): ClientEnv => ({
      clock,
      requester: new SimClients(engine, nodes, { rng, background: delays, codecs, late }),
    });
    const nemesisDraws = new NemesisDraws(this.#rng.fork("nemesis"), this.now);
    const openClientEnv = (label: string): ClientEnv =>
      openEnv(this.#rng.fork(label), undefined, this.#network.lateRequests);
    this.clientEnv = openClientEnv("clients");
    this.openClientEnv = (process) =>
      separatesStreams ? openClientEnv(`clients/${process}`) : this.clientEnv;
    this.nemesisEnv = openEnv(nemesisDraws);
    // The highest number never loses a message.
    const steady = openEnv({ uint32: () => 0xffff_ffff }, { delayMinUs: 100, delayMaxUs: 100 });
    this.eventsEnv = { ...steady, state: this.#openState() };
    this.openFaultEnv = (draws) => {
      const source = nemesisDraws.open(draws);
      return { ...openEnv(source), draws: source.positions, isQueued: source.isQueued };
    };
    for (const node of nodes.values()) this.#start(node);
  }

  /** Whole virtual nanoseconds since boot. */
  readonly now = (): number => {
    return this.#engine.queue.nowNs;
  };

  readonly after = (delayNs: number, run: () => void): Timer => {
    return addCall(this.#engine, delayNs, run);
  };

  /**
   * Runs the events that are due up to this time. Returns early if `stop` returns true after an event. Errors from a client,
   * the nemesis or an observer propagate from this method.
   */
  readonly runUntil = (ns: number, stop?: () => boolean): void => {
    const { pace } = this.#options;
    for (;;) {
      try {
        if (pace) pace(this.#engine.queue.stepsUntil(ns, stop));
        else this.#engine.queue.runUntil(ns, stop);
        return;
      } catch (error) {
        this.#onThrown(error);
        if (stop?.() === true) return;
      }
    }
  };

  /** Makes `runUntil` return after the current event. Unlike `stop`, it has no cost per event. */
  readonly halt = (): void => {
    this.#engine.queue.halt();
  };

  /** Returns the number of events that have fired. */
  readonly events = (): number => {
    return this.#engine.queue.fired;
  };

  /** Calls `listener` for every protocol event from now on. */
  readonly onEvent = (listener: OnProtocolEvent): void => {
    this.#protocol.listeners.push(listener);
  };

  /** Counts what the world has done to this node so far. */
  readonly counters = (node: NodeName): Counters => {
    return this.#nodeOf(node).counters;
  };

  /** Counts the requests to this node so far, as a proxy in front of it would. */
  readonly traffic = (node: NodeName): ClientTraffic => {
    return { ...this.#nodeOf(node).traffic };
  };

  /** The time on the node's wall clock, which is skewed under a clock fault. */
  readonly wallMs = (node: NodeName): number => {
    return this.#nodeOf(node).wallMs();
  };

  /** Returns what reading each of the node's files would return. */
  readonly files = (node: NodeName): ReadonlyMap<string, FileContent> => {
    return this.#nodeOf(node).disk.contents.files();
  };

  /** Returns the unexpected exits since the last call. */
  readonly unexpectedExits = (): readonly Exit[] => {
    const exits = this.#exits;
    this.#exits = [];
    return exits;
  };

  #openState(): WorldState {
    return {
      node: (name) => {
        const { incarnation } = this.#nodeOf(name);
        if (incarnation === null) return { process: "down", held: 0 };
        const awake = incarnation.onRequest === null ? "starting" : "running";
        const process = incarnation.isPaused ? "paused" : awake;
        return { process, held: incarnation.deferred.length };
      },
      link: ({ from, to }) => {
        const { isCut, shape, stopped } = this.#network.link(from, to);
        return { isCut: isCut || shape?.isClogged === true, stopped };
      },
      status: (name) => {
        const { incarnation } = this.#nodeOf(name);
        if (incarnation === null) return { kind: "refused" };
        if (incarnation.isPaused || incarnation.onRequest === null) return { kind: "silent" };
        return { kind: "answers", status: this.#protocol.roles.get(name) ?? {} };
      },
    };
  }

  #nodeOf(name: NodeName): SimNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new RangeError(`no node ${name} among ${this.#config.nodes}`);
    return node;
  }

  #createNode(name: NodeName): SimNode {
    const { background, codecs } = this.#options;
    const ppm = background.clock.driftPpmMax;
    const drift = ppm === 0 ? 0 : between(this.#rng.fork(`drift/${name}`), -ppm, ppm);
    const rng = this.#rng.fork(`disk/${name}`);
    const bytes = rng.fork("bytes");
    const createImage = () => (codecs ? new ByteImage(bytes) : new RecordImage());
    return new SimNode(this.#engine.queue, name, 1 + drift / 1e6, (counters) => {
      const contents = new FaultyDisk(rng.fork("harm"), counters, createImage);
      return new DiskQueue(this.#engine, contents, rng, counters, background.disk);
    });
  }

  #start(node: SimNode): void {
    if (node.incarnation !== null) return;
    const incarnation = node.begin();
    const env = this.#openEnv(incarnation);
    const { program, rules } = this.#options;
    const start = (): void => program.start(env, this.#config, rules);
    this.#engine.queue.add(0, new Call(this.#engine, incarnation, start));
    this.#listener?.onStart(node.name);
  }

  #openEnv(incarnation: Incarnation): NodeEnv {
    const { node, inc } = incarnation;
    const engine = this.#engine;
    const { onTrace, onLog } = this.#options;
    const seeds = this.#rng.fork(`seeds/${node.name}/${inc}`);
    return {
      node: node.name,
      clock: nodeClock(engine, incarnation),
      network: this.#protocol.watched(node.name, this.#network.open(incarnation)),
      server: {
        serve: (handler) => {
          incarnation.onRequest = handler;
        },
      },
      disk: node.disk.open(incarnation),
      randomSeed: () => seeds.uint32(),
      trace: (record) => {
        this.#network.onTrace(node, record);
        // An error that an observer throws is not the node's error.
        engine.running = null;
        onTrace?.(node.name, inc, record);
        this.#protocol.onTrace(node.name, record);
        engine.running = incarnation;
      },
      onSignal: (handler) => {
        incarnation.onSignal = handler;
      },
      reach: (step) => node.comeTo(step),
      log: (line) => {
        onLog?.(node.name, line);
        // With the time first, as in the saved log and on a real node.
        this.#listener?.onLog(node.name, `${(this.now() / 1e9).toFixed(6)} ${line}`);
      },
      fatal: (message) => {
        // A node that exits because its disk is faulty behaves correctly.
        if (!node.disk.contents.isHarmed()) this.#exit(incarnation, message, true);
        node.kill();
        throw ended;
      },
    };
  }

  /** An error from a node's code ends its incarnation. Any other error is an internal error. */
  #onThrown(error: unknown): void {
    const incarnation = this.#engine.running;
    this.#engine.running = null;
    if (incarnation === null) throw error;
    if (error === ended) return;
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#exit(incarnation, reason, false);
    incarnation.node.kill();
  }

  #exit({ node }: Incarnation, reason: string, isFatal: boolean): void {
    this.#exits.push({ node: node.name, reason, atNs: this.now(), isFatal });
  }
}
