// Lets Node load TypeScript in tests (`node --import`). It strips the types and caches the result.
//
// tsx does more, and adds half a second to every test process.
import { addHooks } from "./add-hooks.mjs";

await addHooks(new URL("./typescript-hooks.mjs", import.meta.url));
