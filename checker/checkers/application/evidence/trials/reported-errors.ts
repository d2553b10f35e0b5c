// A response that `errorIf` matches may be a failing read, a deleted object, or the record of a failed job.
import { type Learned, type Observed, orderOf } from "./controls.ts";
import type { Compared } from "./partial-writes.ts";
import { type Difference, differences, type Place, placeAt } from "./states.ts";

export const errorName: RegExp = /error|reason|failure|exception/i;
const outcomeWord = /state|status|success|fail|code|message|msg|^\.ok$/i;

/** Whether an error has replaced the data of a read. A failed job keeps some of it. */
export function isErrorWithoutData(read: string, trial: Observed, { orders }: Learned): boolean {
  if (!trial.reads[read]?.isError) return false;
  const bodyOf = ({ state }: Observed) => placeAt(state, read, [".body"]);
  const working = [...orders.values()].flat().filter((one) => !one.reads[read]?.isError);
  const [old] = working.filter((one) => orderOf(one) === "").map(bodyOf);
  // The fields around older data are only an envelope.
  const inner = [".data", ".result"].find((name) => /^.….$/.test(textAt(old, name)));
  const dataOf = (one: Observed) =>
    filledFields(inner ? bodyOf(one)?.parts.get(inner) : bodyOf(one));
  const usual = working.flatMap(dataOf);
  const hasNoResultYet =
    filledFields(old).length === 0 && !inner && textAt(bodyOf(trial), ".result") === "null";
  return !hasNoResultYet && !dataOf(trial).some((name) => usual.includes(name));
}

function textAt(place: Place | undefined, name: string): string {
  return place?.parts.get(name)?.values.join() ?? "";
}

/** A list with items counts as one field. */
function filledFields(place: Place | undefined, path = ""): string[] {
  const text = place?.values.join();
  if (place === undefined || text === "null" || errorName.test(path)) return [];
  if (text === "{…}")
    return [...place.parts].flatMap(([name, part]) => filledFields(part, path + name));
  return text === "[…]" && place.parts.size === 0 ? [] : [path];
}

/** Undefined unless a read has a new error that no judge saw among `all` differences, as in a header or an ignored field. */
export function hiddenError(
  trial: Observed,
  { nearest, all }: Compared,
  { orders }: Learned,
): { differences: [Difference]; doubt: string } | undefined {
  const controls = [...orders.values()].map(([one]) => one);
  const showsError = ({ read, path, observed }: Difference) =>
    [...path, ...observed].some((text) => errorName.test(text) || outcomeWord.test(text)) &&
    observed.some((text) =>
      controls.every(({ state }) => !placeAt(state, read, path)?.values.includes(text)),
    );
  // After a partial deletion, one read may say "not found" already.
  const isAsInControl = (name: string) =>
    controls.some(
      ({ reads, state }) =>
        reads[name]?.isError && differences(state, trial.state).every((one) => one.read !== name),
    );
  const read = [...nearest.state.keys()]
    .filter((name) => trial.reads[name]?.isError && !nearest.reads[name]?.isError)
    .find(
      (name) => !isAsInControl(name) && !all.some((one) => one.read === name && showsError(one)),
    );
  if (read === undefined) return undefined;
  return {
    differences: [{ read, path: [".errorIf"], expected: ["false"], observed: ["true"] }],
    doubt: `the data in ${read} is legal. If the error is harmless, exclude it from \`errorIf\``,
  };
}
