import type { NodeName } from "../../interfaces/node-env.ts";
import type { ClientContext } from "../../interfaces/system.ts";
import type { Done } from "./clients/lock-client.ts";
import type { Clerk } from "./clients/retrying-clerk.ts";

/**
 * A resource guarded by a lock: a key that stores its last writer's token with its value, and rejects writes with an older
 * token.
 *
 * A write uses a conditional put on the version that it read, so no other writer can come between the token check and the
 * write.
 */
export type Resource = {
  /** Completes as `fail` with `fenced` if a newer token has written, and as `info` if the put may have succeeded. */
  write(key: string, entry: Guarded, timeoutMs: number, done: Done): void;
  /** Reads the value and its writer's token. They are null and 0 before the first write. */
  read(key: string, timeoutMs: number, done: Done): void;
};

export type Guarded = { readonly value: string | null; readonly token: number };

/** The resource's rules. A planted bug replaces one of them. */
export type ResourceRules = {
  /** Whether a writer with `token` may replace what the holder of `tokenSeen` wrote. */
  readonly mayWrite: (token: number, tokenSeen: number) => boolean;
};

export const resourceRules: ResourceRules = {
  mayWrite: (token, tokenSeen) => token >= tokenSeen,
};

/**
 * How long a holder may rely on its lock.
 *
 * Clocks are never compared. A waiting client takes over once it has seen the same version for this long on its own monotonic
 * clock. A fast clock or a slow holder can end a lease early, but the tokens still keep the resource's writes in order.
 */
export const leaseMs = 500;

export function openResource(
  { env: { clock } }: ClientContext,
  clerk: Clerk,
  rules: ResourceRules,
): Resource {
  function read(key: string, timeoutMs: number, done: Done): void {
    clerk.get(key, timeoutMs, (completion, node) => {
      if (completion.type === "ok")
        done({ type: "ok", value: parseGuarded(completion.value), node });
      else done({ type: completion.type, error: completion.error, node });
    });
  }

  function write(key: string, entry: Guarded, timeoutMs: number, done: Done): void {
    const deadlineNs = clock.now() + timeoutMs * 1e6;
    const leftMs = (): number => (deadlineNs - clock.now()) / 1e6;

    function look(): void {
      clerk.get(key, leftMs(), (completion, node) => {
        // No put was sent, or all puts were rejected, so this write had no effect.
        if (completion.type === "info") return done({ type: "fail", error: "not-tried", node });
        if (completion.type === "fail")
          return done({ type: "fail", error: completion.error, node });
        const seen = parseGuarded(completion.value);
        if (!rules.mayWrite(entry.token, seen.token)) {
          return done({ type: "fail", error: "fenced", node });
        }
        replace(completion.version);
      });
    }

    function replace(version: number): void {
      clerk.put(key, { value: JSON.stringify(entry), version }, leftMs(), (completion, node) => {
        if (completion.type === "ok") return done({ type: "ok", value: entry, node });
        const isOvertaken = completion.type === "fail" && completion.error === "ErrVersion";
        if (isOvertaken) return again(node);
        done({ type: completion.type, error: completion.error, node });
      });
    }

    function again(node: NodeName): void {
      // The put was definitely rejected. The store's error says nothing about tokens, so report `overtaken`.
      if (leftMs() <= 0) done({ type: "fail", error: "overtaken", node });
      else look();
    }

    look();
  }

  return { read, write };
}

function parseGuarded(text: string | null): Guarded {
  return text === null ? { value: null, token: 0 } : (JSON.parse(text) as Guarded);
}
