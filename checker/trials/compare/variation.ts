// Decides which aspects of a field vary among the controls of `explore` (its trials without a race or a fault), so that only
// those are ignored. A list of random ids still has its length, and a page with a random token still has its counts.
import { isReference } from "../normalize/names.ts";
import { nameOf } from "../normalize/places.ts";
import { isSameShape, lacking, type Values } from "../normalize/values.ts";
import type { Difference } from "./differences.ts";

/** Whether the field is there, whether it is empty, and how many values it has. */
export const shape = "(shape)";
const anyValue = "(any value)";
const zero = "(zero)";
const wordPattern = /[\w+/=.-]+/g;

/** What differs between two controls: the shape, any value, or the values of some forms. */
export function aspectsOf({ path, expected, observed }: Difference): string[] {
  if (path.length === 0 || !isSameShape(expected, observed)) return [shape];
  const forms = formsOf(lacking(expected, observed));
  const zeros = hasZero([...expected, ...observed]) ? [zero] : [];
  const keepsForms = forms.join() === formsOf(lacking(observed, expected)).join();
  return expected.length > 1 && keepsForms ? [...forms, ...zeros] : [anyValue, ...zeros];
}

/** Whether the aspects that vary in its field explain a difference. */
export function isVariation(difference: Difference, varies: (aspect: string) => boolean): boolean {
  const { expected, observed } = difference;
  if (varies(shape)) return true;
  if (!isSameShape(expected, observed)) return false;
  const added = lacking(observed, expected);
  if (hasZero(added) && isReference(nameOf(difference))) return varies(zero);
  return varies(anyValue) || formsOf([...lacking(expected, observed), ...added]).every(varies);
}

/** Whether a text differs from those of the controls only in words that vary among them, such as the id of a request. */
export function isLikeControls(text: string, controls: readonly string[]): boolean {
  const wordsOf = (one: string) => one.match(wordPattern) ?? [];
  const alike = controls.filter((one) => formOf(one) === formOf(text)).map(wordsOf);
  return (
    alike.length > 0 &&
    wordsOf(text).every((word, at) => {
      const known = new Set(alike.map((words) => words[at]));
      return known.size > 1 || known.has(word);
    })
  );
}

/** Whether the values of equal controls, in their order, are few and keep coming back. A random token never does, nor does a counter of all trials. */
export function isUnstable(texts: readonly string[], atStart: string | undefined): boolean {
  const distinct = [...new Set(texts)];
  const stretches = texts.filter((text, at) => text !== texts[at - 1]).length;
  const isRare = (text: string) => texts.indexOf(text) === texts.lastIndexOf(text);
  if (stretches === distinct.length && (distinct.length > 2 || !distinct.some(isRare)))
    return false;
  return distinct.length < 4 && (distinct.length < texts.length || distinct.includes(`${atStart}`));
}

/** The whole numbers in a text that has other variable words too. `column` is the same for that place in all texts of its form. */
export function numbersIn(text: string): { column: string; text: string }[] {
  const form = formOf(text);
  if (form.split("#").length < 3) return [];
  return [...text.matchAll(wordPattern)].flatMap(({ 0: word, index }, at) =>
    /^-?\d{1,9}(\.\d+)?$/.test(word)
      ? {
          column: `${at} ${form}`,
          text: formOf(text.slice(0, index)) + word + formOf(text.slice(index + word.length)),
        }
      : [],
  );
}

function hasZero(values: Values): boolean {
  return values.some(({ type, number }) => type === "number" && number === 0);
}

function formsOf(values: Values): string[] {
  return values.map(({ text }) => formOf(text)).sort();
}

/** `<p>3 likes</p>` has the form `<p># likes</p>`. A long word may be a token that has no digit by chance. */
function formOf(text: string): string {
  return text.replace(wordPattern, (word) => (/\d|^.{16}/.test(word) ? "#" : word));
}
