import type { Guests, Prepared } from "./guest.ts";
import { loadJavaScript } from "./javascript/load-javascript.ts";
import { abandonTurn } from "./javascript/turns.ts";
import { openProcesses } from "./native/processes.ts";
import { stagger } from "./stagger.ts";
import { loadWasi } from "./wasi/load-wasi.ts";
import { watchGuests } from "./watchdog.ts";

/** Compiles a user's program for this thread. Call the result once for each run, to get its guests (the program's processes). */
export function load({ kind, file }: Pick<Prepared, "kind" | "file">): () => Guests {
  if (kind === "native") return () => openProcesses(file);
  if (kind === "wasi") {
    const start = loadWasi(file);
    return () => watchGuests(stagger(start));
  }
  const start = loadJavaScript(file);
  return () => watchGuests(stagger(start), { abandon: abandonTurn });
}
