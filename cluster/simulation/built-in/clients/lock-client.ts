// The client of the `mutex` and `fenced-lock` models. Its gets and puts go through the clerk, the retrying key-value client.
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { ClientContext, Completion } from "../../../interfaces/system.ts";
import type { Clerk, OnCompletion } from "./retrying-clerk.ts";

/** Receives the completion of an operation, in the format of a history. */
export type Done = (completion: Completion) => void;

/**
 * A lock built on versions: a key that contains the ID of its holder, or `""` if the lock is free.
 *
 * The holder's token is the version at which it took the lock, so each later holder has a higher token. Without a lease, only
 * the holder changes a held lock. Reading the key therefore reveals the outcome of a put that got no response, and a holder
 * that never returns keeps the lock.
 */
export type Lock = {
  /**
   * Waits until the lock is free. The result is `fail` (`held`, `not-tried`, ...) only if no attempt can still take the lock.
   * An acquire that is undecided at its timeout is `info`, and may take the lock later.
   */
  acquire(key: string, timeoutMs: number, done: Done): void;
  /** Completes as `fail` with `not-held` if this client does not hold the lock. */
  release(key: string, timeoutMs: number, done: Done): void;
  /** Returns the token of the last successful acquire, unless the lock was released. */
  token(key: string): number | undefined;
};

/** The lock client's rules. A planted bug replaces one of them. */
export type LockRules = {
  /** Whether the key contains the ID that this acquire wrote. */
  readonly isOwn: (value: string | null, id: string) => boolean;
  /** Whether a put with an unknown outcome counts as having taken the lock. */
  readonly countsAsTaken: (error: string) => boolean;
  /** Frees a lock that was taken at `version`. */
  readonly free: (
    clerk: Clerk,
    lock: { readonly key: string; readonly version: number },
    timeoutMs: number,
    done: OnCompletion,
  ) => void;
};

/** The value of a free lock. */
export const free = "";

export const lockRules: LockRules = {
  isOwn: (value, id) => value === id,
  countsAsTaken: () => false,
  free: (clerk, { key, version }, timeoutMs, done) =>
    clerk.put(key, { value: free, version }, timeoutMs, done),
};

/** The interval between reads of a lock that another client holds. */
const pollMs = 50;

/** `leaseMs` is how long a holder may rely on the lock. By default, the lock never expires. */
export function openLock(
  context: ClientContext,
  clerk: Clerk,
  rules: LockRules,
  leaseMs = Infinity,
): Lock {
  const { clock } = context.env;
  /** Version of each lock this client holds. */
  const held = new Map<string, number>();
  let acquireCount = 0;
  const hasExpired = watchLeases(clock.now, leaseMs);

  function acquire(key: string, timeoutMs: number, done: Done): void {
    acquireCount += 1;
    const id = `p${context.process}-${acquireCount}`;
    const deadlineNs = clock.now() + timeoutMs * 1e6;
    /** The version named by this acquire's undecided put. The put can take effect only at that version. */
    let doubtful: { readonly version: number; readonly error: string } | null = null;

    function leftMs(): number {
      return (deadlineNs - clock.now()) / 1e6;
    }

    function look(): void {
      clerk.get(key, leftMs(), (completion, node) => {
        if (completion.type === "info") return giveUp("not-tried", node);
        if (completion.type === "fail") return giveUp(completion.error, node);
        const { value, version } = completion;
        if (rules.isOwn(value, id)) return take(version, node);
        if (doubtful !== null && isRefuted(doubtful.version, version)) doubtful = null;
        const isFree = value === null || value === free;
        if (isFree || hasExpired(key, version)) return attempt(version);
        wait("held", node);
      });
    }

    /** Whether a put at version `asked` did not and cannot succeed, given that the key does not contain this client's ID. */
    function isRefuted(asked: number, version: number): boolean {
      // With a lease, the lock may have been taken and then lost. Only the very next version rules that out.
      return leaseMs === Infinity ? version > asked : version === asked + 1;
    }

    function attempt(version: number): void {
      clerk.put(key, { value: id, version }, leftMs(), (completion, node) => {
        if (completion.type === "ok") return take(completion.version, node);
        if (completion.type === "fail") return wait(completion.error, node);
        if (rules.countsAsTaken(completion.error)) return take(version + 1, node);
        doubtful = { version, error: completion.error };
        look();
      });
    }

    function take(version: number, node: NodeName): void {
      held.set(key, version);
      done({ type: "ok", node });
    }

    function wait(reason: string, node: NodeName): void {
      if (leftMs() <= pollMs) giveUp(reason, node);
      else clock.setTimer(pollMs, look);
    }

    function giveUp(reason: string, node: NodeName): void {
      if (doubtful === null) {
        done({ type: "fail", error: reason === "ErrVersion" ? "held" : reason, node });
      } else {
        done({ type: "info", error: doubtful.error, node });
      }
    }

    look();
  }

  function release(key: string, timeoutMs: number, done: Done): void {
    const version = held.get(key);
    if (version === undefined) {
      done({ type: "fail", error: "not-held" });
      return;
    }
    rules.free(clerk, { key, version }, timeoutMs, (completion, node) => {
      // ErrMaybe means that the key is past this client's version. Without a lease, only its own attempt can cause that.
      const isFreed =
        completion.type === "ok" || (completion.error === "ErrMaybe" && leaseMs === Infinity);
      if (isFreed) {
        held.delete(key);
        return done({ type: "ok", node });
      }
      const isLost = completion.error === "ErrVersion" || completion.error === "ErrNoKey";
      if (isLost) held.delete(key);
      done({ type: completion.type, error: isLost ? "not-held" : completion.error, node });
    });
  }

  return { acquire, release, token: (key) => held.get(key) };
}

/**
 * Detects when a key's version has been unchanged for a whole lease since this client first saw it.
 *
 * It measures durations on the client's own monotonic clock. Clients never compare clocks, and the holder's lease started
 * before any other client saw that version.
 */
function watchLeases(
  now: () => number,
  leaseMs: number,
): (key: string, version: number) => boolean {
  const seen = new Map<string, { readonly version: number; readonly atNs: number }>();
  return (key, version) => {
    if (leaseMs === Infinity) return false;
    const last = seen.get(key);
    if (last?.version === version) return now() - last.atNs >= leaseMs * 1e6;
    seen.set(key, { version, atNs: now() });
    return false;
  };
}
