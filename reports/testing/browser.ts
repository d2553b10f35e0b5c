import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page, type Route } from "playwright-core";
import { renderReport } from "../html/render-run.ts";
import type { RunFiles } from "../run-files.ts";
import { type ViewModel, viewModel } from "../view-model.ts";

// Opens pages as a reader does: in a real browser, from disk, without a network.

/** Chromium without its user interface, which opens pages much faster. */
const shell = "/usr/bin/chromium-headless-shell";
const executablePath = process.env["CHROMIUM"] ?? (existsSync(shell) ? shell : "/usr/bin/chromium");
const isRequired = process.env["WHITEWATER_REQUIRE_DOCKER"] === "1";

/** The reason for skipping browser tests on this machine, or `false`. */
export const skip: string | false =
  existsSync(executablePath) || isRequired ? false : `no browser at ${executablePath}`;

export type OpenOptions = {
  readonly hash?: string;
  readonly dark?: boolean;
  readonly width?: number;
  /** Disables scripts. */
  readonly scripts?: false;
  /** What a stored run adds to its view. */
  readonly view?: Partial<ViewModel>;
};

/** A page and its problems: console errors and warnings, exceptions, and external requests. */
export type Opened = { readonly page: Page; readonly troubles: readonly string[] };

export type TestBrowser = {
  /** Writes a run's page to disk and opens it. Resolves when everything has rendered. */
  openRun(files: RunFiles, options?: OpenOptions): Promise<Opened>;
  /** Opens any URL. Requests to anything but `allowed` (default: that URL) are recorded in `troubles`. */
  open(address: string, options?: OpenOptions, allowed?: string): Promise<Opened>;
  close(): Promise<void>;
};

export async function launchChromium(): Promise<Browser> {
  if (!existsSync(executablePath)) {
    throw new Error(`no browser at ${executablePath}. Set CHROMIUM to the path of Chromium.`);
  }
  const args = ["--no-sandbox", "--disable-gpu", "--disable-background-networking"];
  return chromium.launch({ executablePath, args });
}

export async function launchBrowser(): Promise<TestBrowser> {
  const browser = await launchChromium();
  const folder = await mkdtemp(join(tmpdir(), "whitewater-page-"));
  let count = 0;

  const open: TestBrowser["open"] = async (address, options = {}, allowed = address) => {
    const page = await browser.newPage({
      colorScheme: options.dark === true ? "dark" : "light",
      viewport: { width: options.width ?? 1280, height: 900 },
      javaScriptEnabled: options.scripts ?? true,
    });
    const troubles: string[] = [];
    page.on("console", (message) => {
      if (["error", "warning"].includes(message.type())) troubles.push(message.text());
    });
    page.on("pageerror", (error) => troubles.push(error.message));
    page.on("request", (request) => {
      const url = request.url();
      if (!url.startsWith(allowed) && !/^(data|blob):/.test(url)) troubles.push(url);
    });
    if (address.startsWith("http:"))
      await page.route(`${new URL(address).origin}/**`, sendFromNode);
    await page.goto(`${address}${options.hash ?? ""}`);
    return { page, troubles };
  };

  return {
    open,
    openRun: async (files, options) => {
      const file = join(folder, `${count++}-${files.result.verdict}.html`);
      await writeFile(file, await renderReport(files, { ...viewModel(files), ...options?.view }));
      const opened = await open(pathToFileURL(file).href, options);
      await opened.page.waitForSelector("#page[data-ready]");
      return opened;
    },
    close: async () => {
      await browser.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/**
 * Chromium aborts its requests when a network interface appears, which the Docker tests next to these cause. Node.js therefore
 * sends the request, and Chromium gets the server's response unchanged.
 */
async function sendFromNode(route: Route): Promise<void> {
  try {
    await route.fulfill({ response: await route.fetch({ maxRedirects: 0 }) });
  } catch {
    // The server has stopped, which the page must see, or the page has closed.
    await route.abort("connectionrefused").catch(() => {});
  }
}
