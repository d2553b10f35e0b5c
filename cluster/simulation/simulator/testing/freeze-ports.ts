import type { Json } from "../../../interfaces/node-env.ts";
import { type NodeProgram, wrapEnv } from "../../../interfaces/program.ts";

/** Freezes a value deeply, so that code that modifies it after handing it over throws at that point. */
function freeze<Value extends Json | undefined>(value: Value): Value {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  Object.freeze(value);
  if (Array.isArray(value)) for (const part of value as readonly Json[]) freeze(part);
  else for (const name in value) freeze((value as { readonly [name: string]: Json })[name]);
  return value;
}

/** Freezes the program's frames and records, on both sides of the network. */
export function freezePorts<Rules>(program: NodeProgram<Rules>): NodeProgram<Rules> {
  return wrapEnv(program, ({ network, disk, ...env }) => ({
    ...env,
    network: {
      send: (to, frame) => network.send(to, freeze(frame)),
      onFrame: (handler) => network.onFrame((from, frame) => handler(from, freeze(frame))),
    },
    disk: {
      read: disk.read,
      append: (file, record, onDurable) => disk.append(file, freeze(record), onDurable),
      replace: (file, records, onDurable) => disk.replace(file, freeze(records), onDurable),
    },
  }));
}
