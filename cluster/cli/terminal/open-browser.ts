import { once } from "node:events";
import { setTimeout as wait } from "node:timers/promises";

/** An opener that fails does so within this time. Some openers exit immediately, and others only when the browser does. */
const failsWithinMs = 1500;

/**
 * Asks the desktop to open a URL or a file. Never waits for the browser or closes it. If no browser can be opened, as on a
 * machine without a display, `note` receives a message with the address to open elsewhere.
 */
export async function openInBrowser(address: string, note: (line: string) => void): Promise<void> {
  const { default: open } = await import("open");
  const timer = new AbortController();
  const [exitCode] = await open(address)
    .then((opener) =>
      Promise.race([once(opener, "exit"), wait(failsWithinMs, [0], { signal: timer.signal })]),
    )
    .catch(() => [null]);
  timer.abort();
  if (exitCode !== 0) note(`cannot open a browser. Open this address yourself: ${address}`);
}
