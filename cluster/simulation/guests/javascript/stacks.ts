import { SourceMap, type SourceMapping } from "node:module";
import { inspect, types } from "node:util";

/** The name of a bundle in stack frames. */
export const bundleName = "whitewater-bundle.js";

const place = new RegExp(`${bundleName}:(\\d+):(\\d+)`);
const marker = "//# sourceMappingURL=data:application/json;base64,";

export type FormatStack = (error: Error, frames: NodeJS.CallSite[]) => string;

/**
 * Returns an `Error.prepareStackTrace` that names the program's source files. It drops Whitewater's frames, which would make
 * a response that includes a stack depend on the machine.
 */
export function stackFormatter(bundle: string): FormatStack {
  let map: SourceMap | undefined;
  const mapLine = (line: string): string[] => {
    const found = place.exec(line);
    if (found === null) return [];
    const encoded = (): string => bundle.slice(bundle.lastIndexOf(marker) + marker.length);
    map ??= new SourceMap(JSON.parse(Buffer.from(encoded(), "base64").toString()));
    const row = Number(found[1]) - 1;
    const entry = map.findEntry(row, Number(found[2]) - 1) as SourceMapping;
    if (entry.generatedLine !== row || entry.originalSource === "<stdin>") return [];
    const source = `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
    return [line.replace(place, () => source)];
  };
  return (error, frames) =>
    [Error.prototype.toString.call(error), ...frames.map(String).flatMap(mapLine)].join(
      "\n    at ",
    );
}

export function describeUncaught(error: unknown): string {
  return types.isNativeError(error) ? String(error.stack) : `Uncaught ${inspect(error)}`;
}
