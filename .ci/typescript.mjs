// Lets Node load TypeScript in tests (`node --import`). It strips the types and caches the result.
//
// tsx does more, and adds half a second to every test process.
import { registerHooks } from "node:module";
import * as hooks from "./typescript-hooks.mjs";

registerHooks(hooks);
