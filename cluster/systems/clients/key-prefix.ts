import type { Client } from "../../interfaces/subject.ts";

/** Wraps a client to prefix its keys in the store, including keys in transactions. The history omits the prefix. */
export function withKeyPrefix(client: Client, prefix: string): Client {
  return {
    ...client,
    invoke(invocation, done) {
      const { f, key, value } = invocation;
      if (f !== "txn") {
        client.invoke({ ...invocation, ...(key !== undefined && { key: prefix + key }) }, done);
        return;
      }
      client.invoke({ f, value: renamed(value, (own) => prefix + own) }, (completion) =>
        done({ ...completion, value: renamed(completion.value, (own) => own.replace(prefix, "")) }),
      );
    },
  };
}

/** A value that is not a transaction is left unchanged, for the checker to reject. */
function renamed(steps: unknown, rename: (key: string) => string): unknown {
  if (!Array.isArray(steps)) return steps;
  return steps.map((step) =>
    Array.isArray(step) ? [step[0], rename(String(step[1])), ...step.slice(2)] : step,
  );
}
