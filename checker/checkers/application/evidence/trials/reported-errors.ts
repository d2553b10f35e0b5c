// A response that `errorIf` matches may be a failing read, a deleted object, or the record of a failed job.
import { type Learned, type Observed, orderOf } from "./controls.ts";
import { type Difference, differences, type Place, placeAt } from "./states.ts";

export const errorName: RegExp = /error|reason|failure|exception/i;
const outcomeName = /state|status|success|fail|code|^\.ok$/i;

/** Whether an error has replaced the data that all working controls have. A failed job keeps some of it. */
export function isErrorWithoutData(read: string, trial: Observed, { orders }: Learned): boolean {
  if (!trial.reads[read]?.isError) return false;
  const bodyOf = ({ state }: Observed) => placeAt(state, read, [".body"]);
  const working = [...orders.values()]
    .flat()
    .filter((one) => bodyOf(one) && !one.reads[read]?.isError);
  const usual = working.map((one) => filledFields(bodyOf(one)));
  const own = filledFields(bodyOf(trial));
  const due = usual.flat().filter((name) => usual.every((names) => names.includes(name)));
  // `status: error` may be all that a new job has. Around older data, it is only an envelope.
  const isOld = working.some((one) => orderOf(one) === "");
  const kept = due.filter((name) => own.includes(name));
  return kept.length < due.length && kept.every((name) => isOld && outcomeName.test(name));
}

/** A list counts as one field. */
function filledFields(place: Place | undefined, path = ""): string[] {
  const text = place?.values.join();
  if (place === undefined || text === "null" || errorName.test(path)) return [];
  if (text !== "{…}") return [text === "[…]" ? `${path}[]` : path];
  return [...place.parts].flatMap(([name, part]) => filledFields(part, path + name));
}

/** Undefined unless a read has a new error that no judge saw, because it is in a header or an ignored field. */
export function hiddenError(
  trial: Observed,
  nearest: Observed,
  { orders }: Learned,
): { differences: [Difference]; doubt: string } | undefined {
  const showsError = ({ read, path, observed }: Difference) =>
    path.some((name) => errorName.test(name) || outcomeName.test(name)) &&
    observed.some((text) =>
      [...orders.values()].every(
        ([{ state }]) => !placeAt(state, read, path)?.values.includes(text),
      ),
    );
  const read = [...nearest.state.keys()]
    .filter((name) => trial.reads[name]?.isError && !nearest.reads[name]?.isError)
    .find(
      (name) =>
        !differences(nearest.state, trial.state).some(
          (one) => one.read === name && showsError(one),
        ),
    );
  if (read === undefined) return undefined;
  return {
    differences: [{ read, path: [".errorIf"], expected: ["false"], observed: ["true"] }],
    doubt: `the data in ${read} is legal. If the error is harmless, exclude it from \`errorIf\``,
  };
}
