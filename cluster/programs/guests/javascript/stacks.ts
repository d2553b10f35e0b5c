import { SourceMap, type SourceMapping } from "node:module";

/** The name of a bundle in stack frames. */
export const bundleName = "whitewater-bundle.js";

const place = new RegExp(`${bundleName}:(\\d+):(\\d+)`);
const marker = "//# sourceMappingURL=data:application/json;base64,";

/**
 * Returns a function that makes the stacks in a text name the program's source files. It drops Whitewater's frames, which
 * would make a response that includes a stack depend on the machine.
 */
export function stackMapper(bundle: string): (text: string) => string {
  let map: SourceMap | undefined;
  const mapLine = (line: string): string[] => {
    const found = place.exec(line);
    if (found === null)
      return /^\s+at (.*\(|async )?(node:|file:|\/|evalmachine)/.test(line) ? [] : [line];
    const encoded = (): string => bundle.slice(bundle.lastIndexOf(marker) + marker.length);
    map ??= new SourceMap(JSON.parse(Buffer.from(encoded(), "base64").toString()));
    const row = Number(found[1]) - 1;
    const entry = map.findEntry(row, Number(found[2]) - 1) as SourceMapping;
    if (entry.generatedLine !== row || entry.originalSource === "<stdin>") return [];
    const source = `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
    return [line.replace(place, () => source)];
  };
  return (text) => text.split("\n").flatMap(mapLine).join("\n");
}
