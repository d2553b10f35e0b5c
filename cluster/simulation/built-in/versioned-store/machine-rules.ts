export type Reply =
  | { readonly kind: "ok"; readonly version: number }
  | {
      readonly kind: "refused";
      readonly error: "ErrVersion" | "ErrNoKey" | "ErrSequence";
      /** The key's version, if it exists. The client uses it to decide whether an earlier attempt may still match. */
      readonly version?: number;
    }
  /** Not executed, because the session has expired. The client may start a new session with this epoch. */
  | { readonly kind: "expired"; readonly epoch: number };

/** The store remembers only a client's latest append, because a client makes one call at a time. */
export type Session = {
  readonly sequence: number;
  readonly reply: Reply;
  /** The position of that append among all commands. */
  readonly usedAt: number;
};

/** The state machine's rules. A planted bug replaces one of them. */
export type MachineRules = {
  /** Returns the reply to an append that was executed before, or null if the append is new. */
  earlierReply(session: Session | undefined, sequence: number): Reply | null;
  /** Whether an append from an unknown client is definitely not a duplicate of an executed append. */
  mayBegin(epoch: number, horizon: number): boolean;
  /** The sessions to include in a snapshot. All are needed, or retried appends would be executed again. */
  savedSessions(sessions: ReadonlyMap<string, Session>): readonly (readonly [string, Session])[];
};

export const machineRules: MachineRules = {
  earlierReply: (session, sequence) => {
    if (session === undefined || sequence > session.sequence) return null;
    // A lower sequence number is a delayed duplicate, whose client got its response long ago.
    return sequence === session.sequence
      ? session.reply
      : { kind: "refused", error: "ErrSequence" };
  },

  mayBegin: (epoch, horizon) => epoch >= horizon,

  savedSessions: (sessions) => [...sessions],
};
