// A stand-in is a fake outside service of an application, such as a payment provider.
// It records each request that would change something, such as a charge, as an effect.
import type { Failure, TrapState } from "./calls.ts";
import type { Call } from "./custom-operations.ts";

/** A route of a fake outside service. `value`, `headers` and `body` are the user's templates, which the stand-in compiles. */
export type StandInRoute = {
  /** Such as `POST /charges/{id}/refund`. */
  readonly http: string;
  /** Identifies the effect of a request. Without it, the unique values of `explore` in the request do that. */
  readonly value?: string;
  readonly idempotencyHeader?: string;
  readonly atMostOnce?: boolean;
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string | number | boolean>>;
  readonly body?: unknown;
};

export type StandIn = {
  readonly port?: number;
  readonly hosts?: readonly string[];
  readonly routes: Readonly<Record<string, StandInRoute>>;
};

/** By the name of the service, which is also that of its only node. */
export type StandIns = Readonly<Record<string, StandIn>>;

/** A route whose effects are checked. */
export type EffectRoute = {
  readonly name: string;
  readonly standIn: string;
  readonly isAtMostOnce: boolean;
  /** The route says `atMostOnce: false`. Without that key, it leaves open whether a repeat does harm. */
  readonly mayRepeat: boolean;
  /** The route has no `value`. */
  readonly isUnnamed?: boolean;
  /** By operation: the value that a call must cause. The expression is the user's, so it may throw. */
  readonly declaredBy: ReadonlyMap<string, (call: Call) => unknown>;
};

/** The variables of a route's templates. */
export const standInNames: readonly string[] = ["body", "headers", "params", "query", "number"];

/** The files in a stand-in's container. It creates `ready` when it listens. */
export const standInFiles = {
  program: "/stand-in.cjs",
  routes: "/stand-in.json",
  ready: "/tmp/ready",
} as const;

/** Closing an idle connection can race with a request, which would be a fault that no schedule has. */
export const standInServer = { keepAliveTimeout: 0 } as const;

/** The pod's agent controls the stand-in through this port on loopback. */
export const standInControlPort = 61_703;

/** `sources` are the addresses of callers. */
export type StandInControl = {
  setFailure(args: { sources: readonly string[]; failure: Failure | null }): void;
  probe(args: { sources: readonly string[] }): TrapState;
  ledger(): Ledger;
};

/** What a stand-in has done since the boot. */
export type Ledger = {
  /** For each route, how often each value took effect. */
  readonly effects: Readonly<Record<string, readonly (readonly [value: string, count: number])[]>>;
  /** The first request that it could not serve as declared, and why. */
  readonly problem?: string | undefined;
};

/**
 * The text by which a call and a request name the same effect, or null for none. A form has only strings, so 7 equals "7".
 * Throws if a field is missing, because all effects would then share one name.
 */
export function effectName(value: unknown): string | null {
  if (value === null) return null;
  const shown = (_: string, part: unknown) => (part === undefined ? "undefined" : part);
  const text = typeof value === "object" ? JSON.stringify(value, shown) : String(value);
  if (/undefined|\[object Object\]/.test(text)) throw new Error(`the value is ${text}`);
  return text;
}
