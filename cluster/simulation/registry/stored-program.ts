// Separate from the registry, so that only `check` of a program's run loads it.
export { judgeStored } from "../maelstrom/verdict/judge-stored.ts";
