import { writeFileSync } from "node:fs";
import { type ResolveHookSync, registerHooks } from "node:module";
import { pathToFileURL } from "node:url";

export type ModuleReply = {
  readonly result?: unknown;
  readonly error?: string;
  readonly place?: string | undefined;
};

/** A user's file may lie where no `node_modules` has Whitewater, so its imports get the copy that is running. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  if (specifier !== "whitewater" && specifier !== "porcupine-ts") return next(specifier, context);
  const own = specifier === "whitewater" ? "./api.js" : specifier;
  return next(own, { ...context, parentURL: import.meta.url });
};

/** Loads a user's module, replies with the outcome of `use`, and exits. The reply is on descriptor 3, so the module is free to print. */
export async function serveModule<Module>(
  file: string,
  use: (module: Module) => unknown,
): Promise<void> {
  const exit = process.exit;
  // Node prints the line of a syntax error only if nobody catches it.
  process.on("uncaughtExceptionMonitor", (error) =>
    reply({ error: String(error), place: placeOf(error) }),
  );
  registerHooks({ resolve });
  reply({ result: await use(await import(pathToFileURL(file).href)) });
  // Timers and sockets that the user's code left open must not delay the result.
  process.stdout.write("", () => exit(0));
}

function reply(message: ModuleReply): void {
  writeFileSync(3, JSON.stringify(message));
}

/** The first place in the stack that is outside Whitewater and Node. */
function placeOf(error: unknown): string | undefined {
  const own = [
    new URL("../..", import.meta.url),
    new URL(".", import.meta.resolve("porcupine-ts")),
  ];
  const places = String((error as Error)?.stack).match(/(file:\/\/|(?<=[( ])\/)\S+:\d+(?=:\d)/g);
  return places?.find((one) => !own.some(({ href }) => one.startsWith(href)))?.replace(/.*\//, "");
}
