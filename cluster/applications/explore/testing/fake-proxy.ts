import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type {
  Aim,
  CallFault,
  CallProxy,
  NamedCall,
  SeenCall,
} from "../../../interfaces/named-calls.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import { accessOf } from "../../call-proxy/names/shapes.ts";

/** What the caller sees of its call. */
export type CallEnd = "ok" | "killed" | CallFault;

/** The aim or the gate of one edge in one replica. `held` has the connections that wait at it. */
type Armed = { readonly aim: Aim; readonly held: Set<number>; count: number };
type Hit = CallFault | "paused";

/** The proxy between the services of a generated application and its database. */
export class FakeProxy implements CallProxy {
  /** By service. */
  readonly kills: Record<string, number> = {};
  /** Whether its conflicts are deadlocks. */
  mayDeadlock = false;
  readonly #clock: Clock;
  #log: SeenCall[] = [];
  readonly #failedLater: SeenCall[] = [];
  readonly #pending = new Set<SeenCall>();
  readonly #armed = new Map<string, Armed>();
  readonly #replicas: Readonly<Record<string, readonly string[]>>;

  /** `replicas` is by service. Any other service has one, with its own name. */
  constructor(clock: Clock, replicas: Readonly<Record<string, readonly string[]>> = {}) {
    this.#clock = clock;
    this.#replicas = replicas;
  }

  takeLog(done: Parameters<CallProxy["takeLog"]>[0]): void {
    const pending = [...this.#pending].map((call) => this.#timed(call));
    const failedLater = this.#failedLater.splice(0);
    done(null, { calls: this.#log.splice(0), pending, failedLater, dropped: 0, opaque: [] });
  }

  setAim(aim: Aim, isArmed: boolean, done: (error: null) => void): void {
    const { caller, callee, isGate = false, connection } = aim;
    for (const node of aim.node ? [aim.node] : (this.#replicas[caller] ?? [caller])) {
      const key = keyOf({ node, callee }, isGate);
      const held = this.#armed.get(key)?.held;
      if (isGate && !isArmed && connection !== undefined) {
        held?.delete(connection);
        continue;
      }
      held?.clear();
      if (isArmed) this.#armed.set(key, { aim, held: new Set(), count: 0 });
      else this.#armed.delete(key);
    }
    done(null);
  }

  /** `effect` runs if the request arrives. */
  call(
    caller: string,
    name: string,
    kind: NamedCall["kind"],
    effect?: () => void,
    isEmpty = false,
  ): Routine<CallEnd> {
    return this.exchange({ caller, name, kind, isEmpty }, function* () {
      effect?.();
      yield* sleep(0);
      return undefined;
    });
  }

  /** `serve` may wait, and says how the call went. */
  *exchange(
    given: Pick<SeenCall, "caller" | "name" | "kind"> & Partial<SeenCall>,
    serve: () => Routine<Partial<SeenCall> | undefined>,
  ): Routine<CallEnd> {
    yield* sleep(2);
    const { caller, name, kind } = given;
    const [verb = "", target] = name.split(" ");
    const kills = this.kills[caller];
    const call: SeenCall = {
      ...{ callee: "db", node: caller, connection: 1, atMs: this.#clock.wallMs(), text: name },
      ...accessOf(verb, target),
      ...{ marks: [], responseMarks: [], isEmpty: false },
      ...(kind === "step" && { error: "conflict" as const, isDeadlock: this.mayDeadlock }),
      ...given,
    };
    const before = yield* this.#hit(call, false);
    if (before && before !== "hold-before" && before !== "paused") return before;
    this.#pending.add(call);
    const outcome = yield* serve();
    const served = {
      ...call,
      ...outcome,
      ...(outcome?.failure && { isEmpty: true }),
    };
    this.#pending.delete(call);
    const after = before ? undefined : yield* this.#hit(served, true);
    if (!before && !after) this.#log.push(this.#timed(served));
    if (before === "hold-before" && served.failure) this.#failedLater.push(served);
    if (after && after !== "hold-after" && after !== "paused") return after;
    return (before ?? after) && this.kills[caller] !== kills ? "killed" : "ok";
  }

  /** The gate is first, so that the aim never counts a call that the gate stops. */
  *#hit(call: SeenCall, isAfter: boolean): Routine<Hit | undefined> {
    for (const isGate of [true, false]) {
      const armed = this.#armed.get(keyOf(call, isGate));
      if (armed?.aim.fault.endsWith("after") !== isAfter) continue;
      const { name, skipsEmpty, connection = call.connection, fault, occurrence } = armed.aim;
      const isNamed = name === call.name && connection === call.connection;
      if (!isNamed || (skipsEmpty && call.isEmpty) || (!isGate && ++armed.count !== occurrence))
        continue;
      const hit = isGate ? "paused" : fault;
      this.#log.push({ ...this.#timed(call), hit });
      if (fault.startsWith("hold")) armed.held.add(connection);
      while (armed.held.has(connection)) yield* sleep(1);
      return hit;
    }
    return undefined;
  }

  #timed(call: SeenCall): SeenCall {
    return { ...call, tookMs: this.#clock.wallMs() - call.atMs };
  }
}

function keyOf({ node, callee }: Pick<SeenCall, "node" | "callee">, isGate: boolean): string {
  return `${node} ${callee} ${isGate}`;
}
