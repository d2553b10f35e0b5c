import { setTimeout as wait } from "node:timers/promises";
import { execa } from "execa";

/** An opener that fails does so within this time. */
const failsWithinMs = 1500;

/**
 * Asks the desktop to open a URL or a file. Never waits for the browser or closes it. If no browser can be opened, as on a
 * machine without a display, `note` receives a message with the address to open elsewhere.
 */
export async function openInBrowser(address: string, note: (line: string) => void): Promise<void> {
  const opener = { darwin: "open", win32: "explorer" }[process.platform as string] ?? "xdg-open";
  const started = execa(opener, [address], {
    reject: false,
    stdio: "ignore",
    detached: true,
    cleanup: false,
  });
  started.nodeChildProcess.unref();
  // Some openers exit immediately, and others only when the browser does.
  const controller = new AbortController();
  const ended = await Promise.race([
    started,
    wait(failsWithinMs, null, { signal: controller.signal }).catch(() => null),
  ]);
  controller.abort();
  if (ended?.failed !== true) return;
  const why = ended.code === "ENOENT" ? `${opener} is not installed` : `${opener} failed`;
  note(`cannot open a browser (${why}). Open this address yourself: ${address}`);
}
