// The globals of a user's JavaScript program in the simulator. A refused function ends the program as unsupported when it is
// called. "The thread's" classes are Whitewater's own, outside the program's `vm` context.
import type { Require } from "./modules.ts";
import { pick, type Runtime, refused, refuseRest } from "./runtime.ts";
import { replaceDates } from "./time.ts";

type Global = typeof globalThis;

/** These only compute. The binary types are shared so that a `Buffer` is a `Uint8Array`. */
const shared = `Buffer Uint8Array ArrayBuffer URL URLSearchParams TextEncoder TextDecoder atob btoa AbortController
  EventTarget DOMException ReadableStream WritableStream TransformStream TextDecoderStream TextEncoderStream`;

/** Each context has its own copy of these, but Node's modules return instances of the thread's. */
const classes = [
  "Object",
  "Function",
  "Array",
  "Map",
  "Set",
  "Date",
  "RegExp",
  "Promise",
  "Error",
  "TypeError",
  "RangeError",
] as const;

/** These wait for real time or for another thread. */
const waiting = {
  Atomics: ["wait", "waitAsync"],
  WebAssembly: ["compile", "instantiate", "compileStreaming", "instantiateStreaming"],
  Temporal: ["Now"],
};

/** Turns the global object of a new context into that of a Node.js program, without real time or randomness. */
export function installGlobals(global: Global, runtime: Runtime, require: Require): void {
  const { turns, timers, clock, rng } = runtime;
  acceptThreadInstances(global);
  replaceDates(global, clock.wallMs);
  hideCollections(global);
  global.Math.random = () => ((rng.uint32() >>> 11) * 2 ** 32 + rng.uint32()) / 2 ** 53;
  for (const [owner, names] of Object.entries(waiting)) {
    const object = Reflect.get(global, owner) ?? {};
    for (const name of names) object[name] = refused(turns, `${owner}.${name}`, object[name]);
  }
  const timeout = (delayMs: number): AbortSignal => {
    const controller = new AbortController();
    const reason = new DOMException("The operation was aborted due to timeout", "TimeoutError");
    timers.setTimeout(() => controller.abort(reason), delayMs).unref();
    return controller.signal;
  };
  const stamped: ProxyHandler<new (type: string) => Event> = {
    construct: (Real, args, target) =>
      Object.defineProperty(Reflect.construct(Real, args, target), "timeStamp", {
        value: clock.uptimeMs(),
      }),
  };
  Object.assign(global, pick(globalThis, shared), timers, {
    global,
    process: require("node:process"),
    console: require("node:console"),
    performance: require("node:perf_hooks")["performance"],
    crypto: require("node:crypto")["webcrypto"],
    queueMicrotask: (run: () => void) => void Promise.resolve().then(() => turns.guard(run)),
    structuredClone: (value: unknown) => adopt(global, structuredClone(value)),
    Event: new Proxy(Event, stamped),
    CustomEvent: new Proxy<typeof CustomEvent>(CustomEvent, stamped),
    AbortSignal: new Proxy(AbortSignal, {
      get: (real, name) => (name === "timeout" ? timeout : Reflect.get(real, name)),
    }),
  });
  refuseRest(turns, "", globalThis, global);
}

function acceptThreadInstances(global: Global): void {
  const isInstance = Function.prototype[Symbol.hasInstance];
  for (const name of classes) {
    Object.defineProperty(global[name], Symbol.hasInstance, {
      value(this: unknown, value: unknown): boolean {
        // Subclasses inherit this method.
        return (
          isInstance.call(this, value) ||
          (this === global[name] && value instanceof globalThis[name])
        );
      },
    });
  }
}

/** Moves a clone into the program's context, so that it is deeply equal to its original. */
function adopt(global: Global, clone: unknown): unknown {
  const pending = [clone];
  for (const value of pending) {
    if (typeof value !== "object" || value === null) continue;
    const name = classes.find((one) => Object.getPrototypeOf(value) === globalThis[one].prototype);
    if (name === undefined) continue;
    const members = value instanceof Map || value instanceof Set ? value : Object.values(value);
    for (const member of members) pending.push(member);
    Object.setPrototypeOf(value, global[name].prototype);
  }
  return clone;
}

/** The garbage collector runs at random times, so a program must not be able to observe it. */
function hideCollections(global: Global): void {
  const targets = new WeakMap<object, unknown>();
  global.WeakRef = new Proxy(global.WeakRef, {
    construct: (Real, args, target) => {
      const reference = Reflect.construct(Real, args, target);
      targets.set(reference, args[0]);
      return reference;
    },
  });
  global.FinalizationRegistry.prototype.register = () => undefined;
}
