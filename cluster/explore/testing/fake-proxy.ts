import { type Routine, sleep } from "../../../nemesis/actor/interpreter.ts";
import type {
  Aim,
  CallFault,
  CallProxy,
  NamedCall,
  SeenCall,
} from "../../interfaces/named-calls.ts";
import type { Clock } from "../../interfaces/node-env.ts";

/** What the caller sees of its call. */
export type CallEnd = "ok" | "killed" | CallFault;

/** The proxy between the services of a generated application and its database. */
export class FakeProxy implements CallProxy {
  /** By service. */
  readonly kills: Record<string, number> = {};
  readonly #clock: Clock;
  #log: SeenCall[] = [];
  readonly #pending = new Set<SeenCall>();
  #armed: { readonly aim: Aim; count: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  takeLog(done: Parameters<CallProxy["takeLog"]>[0]): void {
    const pending = [...this.#pending].map((call) => this.#timed(call));
    done(null, { calls: this.#log.splice(0), pending, dropped: 0, opaque: [] });
  }

  setAim(aim: Aim, isArmed: boolean, done: (error: null) => void): void {
    this.#armed = isArmed ? { aim, count: 0 } : undefined;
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
    const kills = this.kills[caller];
    const call: SeenCall = {
      ...{ callee: "db", node: caller, connection: 1, atMs: this.#clock.wallMs(), text: name },
      ...{ marks: [], responseMarks: [], isEmpty: false },
      ...(kind === "step" && { error: "conflict" as const }),
      ...given,
    };
    const before = yield* this.#hit(call, false);
    if (before && before !== "hold-before") return before;
    this.#pending.add(call);
    const served = { ...call, ...(yield* serve()) };
    this.#pending.delete(call);
    const after = yield* this.#hit(served, true);
    if (!before && !after) this.#log.push(this.#timed(served));
    if (after && after !== "hold-after") return after;
    return (before ?? after) && this.kills[caller] !== kills ? "killed" : "ok";
  }

  *#hit(call: SeenCall, isAfter: boolean): Routine<CallFault | undefined> {
    const armed = this.#armed;
    if (armed?.aim.fault.endsWith("after") !== isAfter) return undefined;
    const { caller, name, skipsEmpty, connection = call.connection, fault } = armed.aim;
    const isNamed = caller === call.caller && name === call.name && connection === call.connection;
    if (!isNamed || (skipsEmpty && call.isEmpty) || ++armed.count !== armed.aim.occurrence)
      return undefined;
    this.#log.push({ ...this.#timed(call), hit: fault });
    while (fault.startsWith("hold") && this.#armed === armed) yield* sleep(1);
    return fault;
  }

  #timed(call: SeenCall): SeenCall {
    return { ...call, tookMs: this.#clock.wallMs() - call.atMs };
  }
}
