// Many services log no stack trace. If their SQL is handwritten, the statement's own text leads to its line.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Deployment } from "../../../interfaces/deployment.ts";
import type { NamedCall } from "../../../interfaces/named-calls.ts";
import { dependencyFolder } from "../../../systems/archive/file-kinds.ts";

const sourceFile = /\.([cm]?[jt]sx?|py|rb|go|php|java|kt|scala|cs|rs|exs?|sql|xml)$/;
/** These have copies of statements, but no line that a developer would change. */
const otherFolder =
  /^(\.|(dist|build|target|seeds?|migrat\w+|tests?|spec|__\w+__|whitewater-runs)$)/;
const testFile = /^(test_|seeds?\b)|[._](test|spec)\.\w+$/;
const filesMax = 5000;
const bytesMax = 2 ** 20;
/** A parameter or a literal in any common style. The proxy writes a list of them as one. */
const value = String.raw`(?:\$\{[^{}]*\}|#\{[^{}]*\}|[$?]\d*|%(?:\(\w+\))?s|[:@]\w+|'[^']*'|-?[\d.]+|true|false|null)`;

/** The columns that the proxy leaves out of a long statement. */
const elided = String.raw`(?:(?!\b(?:select|from)\b)[^;]){0,2000}?`;
/** A statement starts a string, an XML element or a line. */
const start = String.raw`\b(?<=(?:["'\x60>]|^|\n)\s*)`;

/** The folder of the code that a node runs. Undefined for an image that Whitewater does not build. */
export function sourceFolderOf(deployment: Deployment, node: string): string | undefined {
  if (deployment.kind === "local") return deployment.folder;
  if (deployment.kind !== "containers") return undefined;
  const images = deployment.ownImages?.[node] ?? deployment.images;
  return images.find((image) => "build" in image)?.build;
}

/** Such as `orders.js:12`, if exactly one place in the folder has the call's statement. */
export function findStatement(
  folder: string,
  { statement, text }: Pick<NamedCall, "statement" | "text">,
): string | undefined {
  // The code may assemble the end of a long statement, and then has only its start.
  return (statement && findOnly(folder, statement)) ?? findOnly(folder, text);
}

/** In `text`, an ellipsis stands for a part that the proxy has left out. */
function findOnly(folder: string, text: string): string | undefined {
  if (!/^(select|insert|update|delete|with) .{10}/i.test(text)) return undefined;
  const tokens = (text.match(/\w+|\S/g) ?? []).map((token) => {
    if (token === "?") return String.raw`${value}(?:\s*,\s*${value})*`;
    return token === "…" ? elided : token.replace(/\W/, "\\\\?\\$&");
  });
  const end = text.endsWith("…") ? "" : String.raw`(?=\s*(?:[;"'\x60<]|$))`;
  const pattern = new RegExp(`${start}${tokens.join("\\s*")}${end}`, "gi");
  try {
    const [only, other] = sourcesIn(folder).flatMap((file) => {
      const code = readFileSync(join(folder, file), "utf8");
      const lineOf = (at: number) => code.slice(0, at).split("\n").length;
      const isComment = (at: number) =>
        /^\s*(\/\/|#|--|\*)/.test(code.slice(code.lastIndexOf("\n", at) + 1, at));
      return [...code.matchAll(pattern)].flatMap(({ index }) =>
        isComment(index) ? [] : `${file}:${lineOf(index)}`,
      );
    });
    return other === undefined ? only : undefined;
  } catch {
    return undefined; // A file that cannot be read may have the statement too.
  }
}

/** None if there are too many to read quickly. */
function sourcesIn(root: string): string[] {
  const [folders, files] = [[""], [] as string[]];
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      const { name } = entry;
      const path = join(folder, name);
      if (entry.isDirectory() && !otherFolder.test(name) && !dependencyFolder.test(name))
        folders.push(path);
      else if (entry.isFile() && sourceFile.test(name) && !testFile.test(name)) files.push(path);
    }
    if (files.length + folders.length > filesMax) return [];
  }
  return files.filter((file) => statSync(join(root, file)).size <= bytesMax);
}
