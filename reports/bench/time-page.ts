import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { quantile } from "../median.ts";
import { launchChromium } from "../testing/browser.ts";

const readyWithinMs = 120_000;
const canvas = "#timeline canvas[tabindex]";
const framesMeasured = 240;

/** Milliseconds from the start of the navigation. */
export type Opening = { readonly firstPaintMs: number; readonly interactiveMs: number };

/** CPU time of the page's thread, which is more reliable than wall time on a busy machine. */
export type Cpu = { readonly openingCpuMs: number; readonly frameCpuMs: number };

/** Frame times while the timeline is panned and zoomed in every frame. */
export type Moving = {
  readonly medianMs: number;
  readonly p95Ms: number;
  /** The share of frames that arrived within 1.5 periods of 60 Hz, meaning that no frame was dropped before them. */
  readonly onTime: number;
  /** The longest task on the page's thread. Tasks under 50 ms count as 0. */
  readonly longestTaskMs: number;
};

/** Opens a report in a fresh headless browser, times it, and closes it. */
export async function timePage(file: string): Promise<Opening & Cpu & { readonly moving: Moving }> {
  const browser = await launchChromium();
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    // The loader that runs this file wraps named functions in a helper that the page does not have.
    await page.addInitScript("globalThis.__name = (named) => named");
    await page.addInitScript(watchReady);
    const metrics = await page.context().newCDPSession(page);
    await metrics.send("Performance.enable", { timeDomain: "threadTicks" });
    const cpuMs = async () => {
      const found = (await metrics.send("Performance.getMetrics")).metrics;
      return 1000 * (found.find(({ name }) => name === "TaskDuration")?.value ?? Number.NaN);
    };
    await page.goto(pathToFileURL(file).href, { timeout: readyWithinMs });
    await page.waitForSelector("#page[data-ready]", { timeout: readyWithinMs });
    const opening = await page.evaluate(readOpening);
    const openingCpuMs = await cpuMs();
    const moving = await move(page);
    const frameCpuMs = ((await cpuMs()) - openingCpuMs) / framesMeasured;
    return { ...opening, openingCpuMs, frameCpuMs, moving };
  } finally {
    await browser.close();
  }
}

/** Runs in the page before its own scripts, and records when the timeline has its operations. */
function watchReady(): void {
  new MutationObserver((_, observer) => {
    if (document.querySelector("#page[data-ready]") === null) return;
    observer.disconnect();
    // Wait until the frame that shows the operations has been painted.
    requestAnimationFrame(() => setTimeout(() => performance.mark("ready")));
  }).observe(document, { subtree: true, childList: true, attributes: true });
}

/** Runs in the page. */
async function readOpening(): Promise<Opening> {
  while (performance.getEntriesByName("ready").length === 0) {
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  const at = (name: string) => performance.getEntriesByName(name)[0]?.startTime ?? Number.NaN;
  return { firstPaintMs: at("first-contentful-paint"), interactiveMs: at("ready") };
}

async function move(page: Page): Promise<Moving> {
  await page.locator(canvas).scrollIntoViewIfNeeded();
  await page.locator(canvas).focus();
  // Show half of the run, wherever the page opens. That is the most to draw while panning is still possible.
  await page.keyboard.press("0");
  await page.keyboard.press("ArrowUp");
  const { frames, tasks } = await page.evaluate(moveForSomeFrames, {
    selector: canvas,
    count: framesMeasured,
  });
  const sorted = frames.sort((a, b) => a - b);
  return {
    medianMs: quantile(sorted, 0.5),
    p95Ms: quantile(sorted, 0.95),
    onTime: sorted.filter((ms) => ms <= 25).length / sorted.length,
    longestTaskMs: Math.max(0, ...tasks),
  };
}

/** Runs in the page. Sends a wheel event in each frame to pan back and forth and to zoom in and out. */
function moveForSomeFrames(options: { readonly selector: string; readonly count: number }) {
  const element = document.querySelector(options.selector);
  // Measure once, because measuring in each frame would force a layout each time.
  const { left = 0, top = 0, width = 0 } = element?.getBoundingClientRect() ?? {};
  const place = { clientX: left + width / 2, clientY: top + 60 };
  const tasks: number[] = [];
  const frames: number[] = [];
  const observer = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) tasks.push(duration);
  });
  observer.observe({ type: "longtask" });
  return new Promise<{ frames: number[]; tasks: number[] }>((resolve) => {
    let before: number | null = null;
    const step = (now: number) => {
      if (before !== null) frames.push(now - before);
      before = now;
      if (frames.length === options.count) {
        // The observer reports the last frame's task only after that task ends.
        setTimeout(() => resolve({ frames, tasks }), 300);
        return;
      }
      const way = Math.floor(frames.length / 30) % 2 === 0 ? 1 : -1;
      const isZoom = Math.floor(frames.length / 60) % 2 === 1;
      const turn = isZoom ? { deltaY: -20 * way } : { deltaX: 25 * way };
      element?.dispatchEvent(
        new WheelEvent("wheel", { ...turn, ...place, bubbles: true, cancelable: true }),
      );
      requestAnimationFrame(step);
    };
    requestAnimationFrame(step);
  });
}
