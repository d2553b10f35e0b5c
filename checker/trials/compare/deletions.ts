// Decides whether a control (a trial without a race or a fault) has deleted an object. Status 404 alone does not show that, because
// a page may never have existed, or a flag may hide it. A mark is the placeholder of a unique value.
import { isInList, placesWithin } from "../normalize/places.ts";
import { marksOf } from "../normalize/values.ts";
import {
  goneReads,
  isFound,
  type LearnedControls,
  marksIn,
  type ObservedTrial,
  usualControls,
} from "./controls.ts";

/** The control without calls, which shows the objects of the setup. */
export function startOf(learned: LearnedControls): ObservedTrial | undefined {
  return usualControls(learned).find(({ calls }) => calls.length === 0);
}

/**
 * The reads of the objects that `start` has and that a control has deleted. An object may only be hidden if another page keeps one of
 * its marks. Without marks, it may be the same object as on any page that remains.
 */
export function deletedReads(control: ObservedTrial, start: ObservedTrial | undefined): string[] {
  if (start === undefined) return [];
  const kept = marksOnPages(control);
  const mayBeHidden = (read: string) => {
    const marks = marksIn(start, read);
    return kept.some((mark) => marks.length === 0 || marks.includes(mark));
  };
  return goneReads(control).filter((read) => isFound(start, read) && !mayBeHidden(read));
}

/** Without the marks in lists, because a log or a trash keeps those of a deleted object. */
function marksOnPages(control: ObservedTrial): string[] {
  return Object.keys(control.reads)
    .filter((read) => control.reads[read]?.isOwn && isFound(control, read))
    .flatMap((read) => placesWithin(control.state, { read, path: [] }))
    .flatMap((place) => (isInList(place) ? [] : marksOf(place.values)));
}
