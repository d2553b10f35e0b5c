import { decidePut, type Stored } from "../clients/conditional-put.ts";
import type { StateMachine } from "../raft/raft-node.ts";
import { DuplicateRequests, type SavedSessions } from "./duplicate-requests.ts";
import type { MachineRules, Reply } from "./machine-rules.ts";

/** A command in the log. */
export type Command =
  | { readonly f: "put"; readonly key: string; readonly value: string; readonly version: number }
  | {
      readonly f: "append";
      readonly key: string;
      readonly text: string;
      /** `client` and `sequence` permanently identify one append, so a retry is not executed again. */
      readonly client: string;
      readonly sequence: number;
      /** The epoch that the client received when its session last expired (`duplicate-requests.ts`). */
      readonly epoch?: number;
    };

/** The JSON format of a snapshot. Keys are in order of creation, so the text is the same on all nodes. */
type Saved = {
  readonly commandCount: number;
  readonly store: readonly (readonly [string, Stored])[];
  readonly sessions: SavedSessions;
};

export type KvMachine = Omit<StateMachine<Reply>, "snapshot"> & {
  snapshot(): string;
  get(key: string): Stored | null;
};

/** The default number of client sessions to keep. */
export const sessionsMaxDefault = 1000;

/** The replicated store. Memory: O(keys + `sessionsMax`). */
export function createKvMachine(
  rules: MachineRules,
  sessionsMax: number = sessionsMaxDefault,
): KvMachine {
  const store = new Map<string, Stored>();
  const sessions = new DuplicateRequests(rules, sessionsMax);
  let commandCount = 0;

  function execute(command: Command): Reply {
    commandCount += 1;
    const stored = store.get(command.key);
    const version = (stored?.version ?? 0) + 1;
    if (command.f === "put") {
      const decision = decidePut(stored, command.version);
      if (decision !== "store") {
        return { kind: "refused", error: decision, ...(stored && { version: stored.version }) };
      }
      store.set(command.key, { value: command.value, version });
      return { kind: "ok", version };
    }
    const { key, text, client, sequence } = command;
    const earlier = sessions.earlierReply(command, commandCount);
    if (earlier !== null) return earlier;
    store.set(key, { value: (stored?.value ?? "") + text, version });
    const reply: Reply = { kind: "ok", version };
    sessions.executed(client, { sequence, reply, usedAt: commandCount });
    return reply;
  }

  return {
    apply: (command) => execute(command as Command),
    digest: digestOf,
    get: (key) => store.get(key) ?? null,
    snapshot: () => {
      const saved: Saved = { commandCount, store: [...store], sessions: sessions.save() };
      return JSON.stringify(saved);
    },
    restore: (text) => {
      const saved = JSON.parse(text) as Saved;
      commandCount = saved.commandCount;
      store.clear();
      for (const [key, stored] of saved.store) store.set(key, stored);
      sessions.restore(saved.sessions);
    },
  };
}

const replyCodes = { ok: 0, ErrVersion: 1, ErrNoKey: 2, ErrSequence: 3, expired: 4 } as const;

function digestOf(reply: Reply): number {
  if (reply.kind === "ok") return reply.version * 8 + replyCodes.ok;
  if (reply.kind === "expired") return reply.epoch * 8 + replyCodes.expired;
  return (reply.version ?? 0) * 8 + replyCodes[reply.error];
}
