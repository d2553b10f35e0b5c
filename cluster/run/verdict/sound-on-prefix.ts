/** No later operation can undo what these checkers find. Others may mistake the missing end of a history for lost data. */
export const soundOnPrefix: ReadonlySet<string> = new Set(["linearizable", "transactions"]);
