import type { Timeline } from "../timeline/model/timeline-model.ts";
import type { Moves } from "../timeline/model/timeline-moves.ts";
import { initialState, type TimelineState } from "../timeline/model/timeline-state.ts";
import { hashOfState, namesViewport, sectionOfHash, stateOfHash } from "./hash.ts";
import { ownerOfLine } from "./line-owner.ts";

/** A pan or a zoom (a "glide") updates the URL after this pause, because browsers reject frequent URL changes. */
const glideMs = 250;
/** Choices made within this time form one entry in the browser's history. */
const burstMs = 500;

/** Where the reader was when they followed a link, by the `history.state` of the entry that they left. */
const departures = new Map<unknown, { readonly top: number; readonly focused: Element | null }>();

/** Follows a link within the page. Unlike an assignment to `location.hash`, this also works for the current hash. */
export function navigate(hash: string): void {
  departures.set(history.state, { top: scrollY, focused: document.activeElement });
  history.pushState(null, "", hash);
  dispatchEvent(new Event("hashchange"));
}

/**
 * Keeps the URL and the page in sync, in both directions. A choice adds a history entry that Back undoes, while panning
 * and zooming only update the current entry. Returns a cleanup function.
 */
export function followAddress(timeline: Timeline, moves: Moves): () => void {
  const { state, data } = timeline;
  const run = data.view;
  let isReading = false;
  let lastStep = -Infinity;
  let timer: ReturnType<typeof setTimeout> | undefined;

  // An entry that the page has shown has a state, which tells Back from a new link.
  const write = (isStep: boolean) => {
    clearTimeout(timer);
    const hash = hashOfState(state.get(), run);
    const address = hash === "" ? location.pathname + location.search : hash;
    if (isStep && hash !== location.hash) history.pushState(Math.random(), "", address);
    else history.replaceState(history.state ?? Math.random(), "", address);
  };
  const read = () => {
    const { hash } = location;
    const named = stateOfHash(hash, run) ?? (hash === "" ? initialState(run) : state.get());
    const selected = named.selected === null ? null : ownerOfLine(data.table, named.selected);
    isReading = true;
    state.set({ ...named, selected });
    if (selected !== null && !namesViewport(hash)) moves.reveal(selected);
    isReading = false;
    const entry: unknown = history.state;
    // The sections have their new heights in the next frame.
    requestAnimationFrame(() => (entry === null ? arriveAt(sectionOfHash(hash)) : returnTo(entry)));
    write(false);
  };
  const stop = state.subscribe((now, before) => {
    if (isReading) return;
    if (isGlide(now, before)) {
      clearTimeout(timer);
      timer = setTimeout(() => write(false), glideMs);
      return;
    }
    const at = performance.now();
    write(at - lastStep > burstMs);
    lastStep = at;
  });
  const readIfNew = () => history.state === null && read();
  // A choice that was made while the operations loaded stays.
  if (location.hash === "") write(false);
  else read();
  addEventListener("popstate", read);
  addEventListener("hashchange", readIfNew);
  return () => {
    stop();
    clearTimeout(timer);
    removeEventListener("popstate", read);
    removeEventListener("hashchange", readIfNew);
  };
}

/** Scrolls to a section and gives it the focus. The timeline takes the wheel with the focus, so it gets it only from the keyboard. */
function arriveAt(id: string): void {
  const section = document.getElementById(id);
  if (section === null) return;
  section.querySelector(".anchor")?.scrollIntoView({ block: "center" });
  section.scrollIntoView();
  section.tabIndex = -1;
  const isByKeyboard = document.activeElement?.matches("a:focus-visible, button:focus-visible");
  const canvas = isByKeyboard ? section.querySelector<HTMLElement>("#timeline-canvas") : null;
  (canvas ?? section).focus({ preventScroll: true });
}

function returnTo(entry: unknown): void {
  const { top, focused } = departures.get(entry) ?? {};
  departures.delete(entry);
  if (top !== undefined) scrollTo({ top });
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
}

/** Whether the reader only panned or zoomed. */
function isGlide(now: TimelineState, before: TimelineState): boolean {
  return (Object.keys(now) as (keyof TimelineState)[]).every(
    (name) => name === "viewport" || name === "section" || now[name] === before[name],
  );
}
