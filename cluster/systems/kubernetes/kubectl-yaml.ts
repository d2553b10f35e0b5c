import { type Document, LineCounter, parseAllDocuments, type ScalarTag } from "yaml";

function scalar(name: string, test: RegExp, resolve: (text: string) => unknown): ScalarTag {
  return { tag: `tag:yaml.org,2002:${name}`, default: true, test, resolve };
}

/** kubectl has the booleans and the integers of YAML 1.1, but leaves dates and `12:30` as strings. */
const kubectlTags = [
  scalar("bool", /^([yY]|[yY]es|YES|[oO]n|ON)$/, () => true),
  scalar("bool", /^([nN]|[nN]o|NO|[oO]ff|OFF)$/, () => false),
  scalar("int", /^[-+]?0[0-7]+$/, (text) => Number.parseInt(text, 8)),
  scalar("int", /^([-+]?[1-9][\d_]*|0b[01]+)$/, (text) => Number(text.replaceAll("_", ""))),
];

const repairsMax = 200;

/** Parses YAML as kubectl does. Each document has the line of its first error, or else of its start. */
export function parseDocuments(written: string): { document: Document; line: number }[] {
  const text = written.replace(/\r\n?/g, "\n");
  const strict = parse(text);
  if (strict.every(({ document }) => document.errors.length === 0)) return strict;
  return parse(
    text
      .split(/^(?=---\s)/m)
      .map(indentContinuations)
      .join(""),
  );
}

function parse(text: string) {
  const lineCounter = new LineCounter();
  const documents = parseAllDocuments(text, {
    customTags: (tags) => [...kubectlTags, ...tags],
    lineCounter,
    merge: true,
    // Many charts repeat a label.
    uniqueKeys: false,
    // These two would print a part of the text, which may be a secret.
    prettyErrors: false,
    logLevel: "error",
  });
  return documents.map((document) => {
    document.errors = document.errors.filter(({ message }) => !message.startsWith("Comments must"));
    const offset = document.errors[0]?.pos[0] ?? document.contents?.range[0] ?? 0;
    return { document, line: lineCounter.linePos(offset).line };
  });
}

/** For kubectl, brackets and quotes may continue at any indentation. Returns the original if it has another error. */
function indentContinuations(original: string): string {
  let text = original;
  for (let repairs = 0; repairs < repairsMax; repairs++) {
    const [error] = parse(text).flatMap(({ document }) => document.errors);
    if (error === undefined) return text;
    const rest = text.slice(error.pos[0]).trimStart();
    if (rest === "" || !/sufficiently indented|Missing closing/.test(error.message)) break;
    const before = text.slice(0, -rest.length);
    const indent = /^[ -]*/.exec(before.trimEnd().split("\n").at(-1) ?? "")?.[0] ?? "";
    text = before + " ".repeat(indent.length + 1) + rest;
  }
  return original;
}
