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
  #armed: { readonly aim: Aim; count: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  takeLog(done: Parameters<CallProxy["takeLog"]>[0]): void {
    done(null, { calls: this.#log.splice(0), dropped: 0, opaque: [] });
  }

  setAim(aim: Aim, isArmed: boolean, done: (error: null) => void): void {
    this.#armed = isArmed ? { aim, count: 0 } : undefined;
    done(null);
  }

  /** `effect` runs if the request arrives. */
  *call(
    caller: string,
    name: string,
    kind: NamedCall["kind"],
    effect?: () => void,
    isEmpty = false,
  ): Routine<CallEnd> {
    yield* sleep(2);
    const [armed, kills] = [this.#armed, this.kills[caller]];
    const matches =
      armed?.aim.caller === caller && armed.aim.name === name && !(armed.aim.skipsEmpty && isEmpty);
    const hit = matches && ++armed.count === armed.aim.occurrence ? armed.aim.fault : undefined;
    const place = { caller, callee: "db", node: caller, connection: 1, atMs: this.#clock.wallMs() };
    const named = {
      name,
      text: name,
      kind,
      ...(kind === "step" && { error: "conflict" as const }),
    };
    this.#log.push({
      ...place,
      ...named,
      marks: [],
      responseMarks: [],
      isEmpty,
      ...(hit && { hit }),
    });
    if (hit === undefined || hit.endsWith("after")) effect?.();
    if (!hit?.startsWith("hold")) return hit ?? "ok";
    while (this.#armed === armed) yield* sleep(5);
    if (hit === "hold-before") effect?.();
    return this.kills[caller] === kills ? "ok" : "killed";
  }
}
