// Detects a student's MIT 6.5840 lab that prints too much debug output to be tested. A clerk is the lab's client.
import { readdir, readFile } from "node:fs/promises";
import { basename, join } from "node:path";

/** The message of the `prints` package in a lab's program. */
const tooMuch = /whitewater: (printed more than \d+ MB within \d+ s)/;

/** The message for a lab whose log shows that it printed too much; otherwise null. */
export function floodIn(log: string, who: string): string | null {
  const notice = tooMuch.exec(log)?.[1];
  if (notice === undefined) return null;
  return `${who} ${notice}, which slows it down too much to test. Turn off debug output (Debug = false), or remove the prints that run for every message`;
}

/** The same message for the first such log of a run. */
export async function findFlood(runDir: string): Promise<string | null> {
  const folder = join(runDir, "logs");
  for (const name of (await readdir(folder).catch(() => [])).sort()) {
    const who = name === "clients.log" ? "your clerk" : `your server ${basename(name, ".log")}`;
    const flood = floodIn(await readFile(join(folder, name), "utf8"), who);
    if (flood !== null) return flood;
  }
  return null;
}
