// Ignores no more than varies. A list of random ids still has its length, and a page with a random token still has its counts.
import { type Difference, isSameShape, lacking } from "./states.ts";

/** Whether the field is there, whether it is empty, and how many values it has. */
export const shape = "(shape)";
const anyValue = "(any value)";
const zero = "(zero)";
const wordPattern = /[\w+/=.-]+/g;

/** What differs between two controls: the shape, any value, or the values of some forms. */
export function aspectsOf({ expected, observed }: Difference): string[] {
  if (!isSameShape(expected, observed)) return [shape];
  const forms = formsOf(lacking(expected, observed));
  const zeros = [...expected, ...observed].includes("0") ? [zero] : [];
  const keepsForms = forms.join() === formsOf(lacking(observed, expected)).join();
  return expected.length > 1 && keepsForms ? [...forms, ...zeros] : [anyValue, ...zeros];
}

/** Whether the aspects that vary in its field explain a difference. */
export function isVariation(
  { path, expected, observed }: Difference,
  varies: (aspect: string) => boolean,
): boolean {
  if (varies(shape)) return true;
  if (!isSameShape(expected, observed)) return false;
  if (/(\.id|_id|Id)$/.test(path.at(-1) ?? "") && lacking(observed, expected).includes("0"))
    return varies(zero);
  return (
    varies(anyValue) ||
    formsOf([...lacking(expected, observed), ...lacking(observed, expected)]).every(varies)
  );
}

/** Whether a string differs from those of the controls only in words that vary among them, such as the id of a request. */
export function isLikeControls(text: string, controls: readonly string[]): boolean {
  const wordsOf = (one: string) => one.match(wordPattern) ?? [];
  const alike = controls.filter((one) => formsOf([one])[0] === formsOf([text])[0]).map(wordsOf);
  return (
    alike.length > 0 &&
    wordsOf(text).every((word, at) => {
      const known = new Set(alike.map((words) => words[at]));
      return known.size > 1 || known.has(word);
    })
  );
}

/** `<p>3 likes</p>` has the form `<p># likes</p>`. A long word may be a token that has no digit by chance. */
function formsOf(values: readonly string[]): string[] {
  return values
    .map((text) => text.replace(wordPattern, (word) => (/\d|^.{16}/.test(word) ? "#" : word)))
    .sort();
}
