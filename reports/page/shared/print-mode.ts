import { type Observable, observable } from "./observable.ts";

/**
 * The width of drawings for print, in CSS pixels. The style sheet scales them to the sheet, which is three quarters of this
 * width for portrait A4. That is finer than a screen and still easy to read.
 */
export const paperWidth = 960;

/**
 * Whether the page is being printed. Printing does not wait for a frame, so listeners must redraw their canvases
 * synchronously.
 */
export const isOnPaper: Observable<boolean> = observable(false);

/** Listens for the browser's print events and for an emulated print medium. */
export function followPrinting(): void {
  const medium = matchMedia("print");
  const put = (is: boolean) => {
    // This class selects the light colours, which also apply on screen until the print layout is done.
    document.documentElement.classList.toggle("paper", is);
    isOnPaper.set(is);
  };
  addEventListener("beforeprint", () => put(true));
  addEventListener("afterprint", () => put(medium.matches));
  medium.addEventListener("change", () => put(medium.matches));
  put(medium.matches);
}
