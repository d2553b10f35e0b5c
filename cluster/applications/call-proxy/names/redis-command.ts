// Gives a Redis command a name without values, such as `SET cart:{id}`. `upkeep` commands neither read nor write stored data.
import { exists, hasFlag } from "@ioredis/commands";
import type { NamedCall } from "../../../interfaces/named-calls.ts";
import { accessOf, clip, jointAccess, nameVerb, shapeOf, shortHash, shortName } from "./shapes.ts";

const upkeep =
  /^(AUTH|HELLO|PING|ECHO|SELECT|QUIT|RESET|INFO|TIME|ROLE|CLIENT|COMMAND|CONFIG|CLUSTER|SENTINEL|ACL|SCRIPT|FUNCTION|DEBUG|READONLY|READWRITE|ASKING|REPLCONF|[PS]?(UN)?SUBSCRIBE)$/;
/** The library knows no modules, and gives no role to a command that has subcommands. */
const otherReads = /^(JSON\.M?GET|FT\.SEARCH|XINFO|OBJECT|MEMORY|PUBSUB|WAIT(AOF)?)$/;
/** The position of the first key. A command that is not listed shows no argument, because it could be a value. */
const keyPositions: readonly (readonly [RegExp, number])[] = [
  [/^(EVAL|FCALL|B[LZ]MPOP)/, 3],
  [/^([LZ]MPOP|Z(DIFF|INTER|UNION)|[SZ]INTERCARD|BITOP|XGROUP|XINFO|OBJECT)$/, 2],
  [
    /^([HLXZ]\w+$|B?R(POP|PUSH)|B[LZ]|BIT|GE[OT]|PF|JSON\.|[MP]?SET|MGET|(IN|DE)CR|P?(EXPIRE|TTL)|S?PUBLISH|S(ADD|REM|POP|M|IS|CARD|SCAN)|DEL|UNLINK|EXISTS|TYPE|APPEND|PERSIST|RENAME|WATCH)/,
    1,
  ],
];

/** `words` are the command in upper case and its first arguments, in Latin-1. */
export function nameCommand(words: readonly string[]): NamedCall {
  const [command = ""] = words;
  if (upkeep.test(command)) return nameVerb(command, "upkeep");
  const key = keyOf(words);
  // A token in Base64 has a varying number of slashes.
  const shape = key === undefined ? "" : shapeOf(key.slice(0, 1000).replace(/[\w+/]{20,}=+/g, "0"));
  const [verb, routine] = verbOf(words);
  const text = [verb, routine, shape].filter(Boolean).join(" ");
  const isBoundary = /^((UN)?WATCH|DISCARD|EXEC)$/.test(command);
  return {
    ...accessOf(verb, shape),
    name: shortName(text),
    text: clip(text),
    kind: isBoundary ? "boundary" : isRead(command) ? "read" : "write",
  };
}

/** Names MULTI … EXEC after the set of its commands. */
export function nameTransaction(commands: readonly NamedCall[]): NamedCall {
  const names = [...new Set(commands.map(({ name }) => name))].sort().join(", ");
  const writes = commands.some(({ kind }) => kind === "write");
  return {
    ...jointAccess("EXEC", commands),
    name: `EXEC ${shortHash(names)}`,
    text: clip(`EXEC (${names})`),
    kind: writes ? "write" : "read",
  };
}

function isRead(command: string): boolean {
  const name = command.toLowerCase();
  return otherReads.test(command) || (exists(name) && hasFlag(name, "readonly"));
}

/** A script or a function also has its name. */
function verbOf([command = "", script = ""]: readonly string[]): [verb: string, routine?: string] {
  // Redis also names a script by its SHA-1, so both forms get one name.
  if (command.startsWith("EVALSHA"))
    return ["EVAL", /^[\da-f]{4}/.exec(script.toLowerCase())?.[0] ?? "?"];
  if (command.startsWith("EVAL")) return ["EVAL", shortHash(Buffer.from(script, "latin1"))];
  return command.startsWith("FCALL") ? ["FCALL", shapeOf(script)] : [command];
}

function keyOf(words: readonly string[]): string | undefined {
  const [command = ""] = words;
  if (command.startsWith("XREAD"))
    return words.find((_, at) => words[at - 1]?.toUpperCase() === "STREAMS");
  const position = keyPositions.find(([pattern]) => pattern.test(command))?.[1];
  const hasNoKeys = position === 3 && !(Number(words[2]) > 0);
  return position === undefined || hasNoKeys ? undefined : words[position];
}
