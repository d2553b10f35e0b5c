import { accounts, type Transfer } from "../../../interfaces/bank.ts";
import type { Invocation, OpenClient } from "../../../interfaces/system.ts";
import { OnceClerk } from "../clients/send-once.ts";
import type { Step } from "./messages.ts";

/** Sends each transaction in one request, without retries. The bank model uses one key for each account. */
export const openTransactionClient: OpenClient = (_model, context) => {
  const clerk = new OnceClerk(context);
  let count = 0;
  return {
    invoke(invocation, done) {
      const body = { steps: stepsOf(invocation), call: [context.process, count++] };
      clerk.send(
        () => ({ method: "POST", path: "/txn", body }),
        (completion) => {
          const steps = completion.value?.["steps"] as readonly Step[] | undefined;
          done(
            steps === undefined
              ? completion
              : { ...completion, value: answerOf(invocation, steps) },
          );
        },
      );
    },
    close: () => clerk.close(),
  };
};

function stepsOf({ f, key, value }: Invocation): readonly Step[] {
  if (f === "txn") return value as readonly Step[];
  if (f === "read") return accounts.map((account) => ["r", `${key}/${account}`, null]);
  const { from, to, amount } = value as Transfer;
  return [
    ["add", `${key}/${from}`, -amount],
    ["add", `${key}/${to}`, amount],
  ];
}

function answerOf({ f, value }: Invocation, steps: readonly Step[]): unknown {
  if (f === "read")
    return Object.fromEntries(accounts.map((account, at) => [account, steps[at]?.[2] ?? 0]));
  return f === "txn" ? steps : value;
}
