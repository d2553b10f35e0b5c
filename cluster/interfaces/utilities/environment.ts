import { AsyncLocalStorage } from "node:async_hooks";

type Environment = Readonly<Record<string, string | undefined>>;

const ofCall = new AsyncLocalStorage<Environment>();

/** The variables for the user's files and programs. Whitewater's own settings come from `process.env`. */
export function environment(): Environment {
  return ofCall.getStore() ?? process.env;
}

/** Adds variables for `work` and all that it starts, so that concurrent runs do not see each other's. */
export function withEnvironment<Result>(added: Environment, work: () => Result): Result {
  return ofCall.run({ ...process.env, ...added }, work);
}
