// A response that `errorIf` matches may be a failing read, a deleted object, or the record of a failed job. Only an error that a
// control has too can pass. For any other, the body only decides between a finding and a doubt.
import type { Learned, Observed } from "./controls.ts";
import type { Flaw } from "./damage.ts";
import { placeholdersIn } from "./lines.ts";
import { type Difference, fieldOf, type Place, placeAt, placesWithin } from "./states.ts";
import { isLikeControls } from "./variation.ts";

export const errorName: RegExp = /error|reason|failure|exception/i;
const outcomeName = /state|status|code|message|msg/i;

/** Whether an error has replaced the data of a read. A failed job keeps some of it. */
export function isErrorWithoutData(read: string, trial: Observed, learned: Learned): boolean {
  if (!trial.reads[read]?.isError) return false;
  const bodyOf = ({ state }: Observed) => placeAt(state, read, [".body"]);
  const [before, after] = (["", "0"] as const).map((order) => {
    const control = learned.orders.get(order)?.find(({ reads }) => !reads[read]?.isError);
    return control && bodyOf(control);
  });
  if (!before && !after) return false;
  const body = bodyOf(trial);
  const kept = filledParts(body).filter(
    (name) => before?.parts.has(name) || after?.parts.has(name),
  );
  if (kept.length === 0)
    return filledParts(before).length > 0 || textAt(body, ".result") !== "null";
  // Such as `ok`, `page` or the id of the request.
  const isEnvelope = (name: string) =>
    placeholdersIn(textAt(body, name)).length === 0 &&
    (!after ||
      textAt(before, name) === textAt(after, name) ||
      learned.varying.has(fieldOf({ read, path: [".body", name] })));
  const isLost = (name: string) =>
    isContainer(textAt(before, name)) &&
    (filledParts(before).includes(name) ? !kept.includes(name) : !isContainer(textAt(body, name)));
  const isRecord = kept.includes(".id") && kept.some((name) => /state|status/i.test(name));
  return !isRecord && kept.every(isEnvelope) && [before, after].flatMap(filledParts).some(isLost);
}

function textAt(place: Place | undefined, name: string): string {
  return place?.parts.get(name)?.values.join() ?? "";
}

function isContainer(text: string): boolean {
  return text === "{…}" || text === "[…]";
}

function filledParts(place: Place | undefined): string[] {
  const isFilled = (part: Place) =>
    part.values.some((text) => (isContainer(text) ? filledParts(part)[0] : text !== "null"));
  return [...(place?.parts ?? [])].flatMap(([name, part]) =>
    isFilled(part) && !errorName.test(name) ? name : [],
  );
}

/** Undefined unless a read has an error that no control has. */
export function newError(trial: Observed, nearest: Observed, learned: Learned): Flaw | undefined {
  for (const read of trial.state.keys()) {
    if (!trial.reads[read]?.isError) continue;
    const difference = unlikeControls(read, trial, nearest, learned);
    const doubt = `${read} reports an error that no control has. If it is harmless, as in the record of a failed job, exclude it from \`errorIf\``;
    if (difference) return { differences: [difference], doubt };
  }
  return undefined;
}

function unlikeControls(
  read: string,
  trial: Observed,
  nearest: Observed,
  { orders, varying }: Learned,
): Difference | undefined {
  const isFailing = ({ reads }: Observed) => reads[read]?.isError === true;
  const groups = [...orders.values()].map((all) => all.filter(({ state }) => state.has(read)));
  if (groups.flat().length === 0) return undefined;
  const values = placesWithin(trial.state, { read, path: [] }).flatMap(({ path, values }) =>
    [...new Set(values)].flatMap((text) => {
      const isIn = (controls: Observed[]) => {
        const texts = controls.flatMap(({ state }) => placeAt(state, read, path)?.values ?? []);
        // Such as `Note 7 not found` and `Note 8 not found`.
        return varying.has(fieldOf({ read, path }))
          ? isLikeControls(text, texts)
          : texts.includes(text);
      };
      const controls = groups.filter(isIn).flat();
      const expected = placeAt(nearest.state, read, path)?.values ?? [];
      const difference = { read, path, expected, observed: [text] };
      return controls[0] || mayDescribeError(difference) ? { difference, controls } : [];
    }),
  );
  const unseen = values.find(({ controls }) => controls.length === 0);
  if (unseen) return unseen.difference;
  const headersOf = ({ reads }: Observed) => JSON.stringify(reads[read]?.errorHeaders ?? {});
  const hasSameHeaders = (controls: Observed[]) =>
    isLikeControls(headersOf(trial), controls.filter(isFailing).map(headersOf));
  if (trial.reads[read]?.errorHeaders && !groups.some(hasSameHeaders))
    return {
      read,
      path: [".headers"],
      expected: [headersOf(nearest)],
      observed: [headersOf(trial)],
    };
  // The error may be in an ignored field.
  const isKnown =
    isFailing(nearest) ||
    values.some(({ controls }) => controls.every(isFailing)) ||
    values.every(({ controls }) => controls.some(isFailing));
  return isKnown
    ? undefined
    : { read, path: [".errorIf"], expected: ["false"], observed: ["true"] };
}

/** A number or a single word in another field is data, so the judge decides on it. */
function mayDescribeError({ path, expected, observed }: Difference): boolean {
  const isProse = /[^!-~]/.test([...expected, ...observed].join());
  return isProse || [errorName, outcomeName].some((name) => name.test(path.join()));
}
