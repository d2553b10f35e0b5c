// Only simulator threads run users' programs, so this is separate from the registry that every command loads.
export { openHost } from "../maelstrom/host.ts";
