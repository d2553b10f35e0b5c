import { EventEmitter, once } from "node:events";
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setImmediate } from "node:timers/promises";
import type { FaultInput } from "./api.ts";
import { serveModule } from "./serve-module.ts";

// The process that calls one function of a custom fault. Each `exec` is a line on descriptor 3, with its response on standard input.

/** Without `name`, the module is only loaded. */
export type FaultJob = { readonly file: string; readonly name?: string; readonly input?: object };

const responses = new EventEmitter().setMaxListeners(0);
createInterface({ input: process.stdin }).on("line", (line) => {
  const response = JSON.parse(line);
  responses.emit(response.id, response);
});
let lastId = 0;

const exec: FaultInput["exec"] = async (node, argv) => {
  if (
    !Array.isArray(argv) ||
    argv.length === 0 ||
    argv.some((word) => !/string|number/.test(typeof word))
  )
    throw new TypeError(
      `exec takes a node and a list of strings, such as ["sh", "-c", "date"], got ${JSON.stringify(argv)}`,
    );
  const id = `${++lastId}`;
  writeFileSync(3, `${JSON.stringify({ id, node, argv: argv.map(String) })}\n`);
  const [{ output, error }] = await once(responses, id);
  if (error !== undefined) throw new Error(error);
  return output;
};

const { file, name, input }: FaultJob = JSON.parse(process.argv[2] ?? "");
await serveModule(file, async (module: Record<string, (input: object) => unknown>) => {
  const missing = ["inject", "verify", "heal"].find((one) => typeof module[one] !== "function");
  if (missing !== undefined) throw new TypeError(`expected \`export async function ${missing}\``);
  const result = name && (await module[name]?.({ ...input, exec }));
  await setImmediate();
  if (responses.eventNames().length > 0)
    throw new Error("a command was still running. Await each exec");
  if (name === "verify" && typeof result !== "boolean")
    throw new TypeError(`expected true or false, got ${JSON.stringify(result)}`);
  return result;
});
