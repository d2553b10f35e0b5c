import { posix } from "node:path";
import { type Diagnostic, type Path, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import { key, mapping, matching, when } from "../../workloads/src/yaml/schema.ts";
import type { ValueOf } from "../../workloads/src/yaml/schema-value.ts";
import { readBytes, sizePattern } from "../interfaces/utilities/sizes.ts";

export type DataConfig = ValueOf<typeof dataSchema>;

const path = { title: "an absolute path, or a mapping with path or size", type: "string" } as const;
const size = matching("a size such as 512MiB or 2GiB", sizePattern);

/** Not `anyOf`, which would hide the mistake inside a mapping. */
export const dataSchema = when(
  { type: "object" },
  mapping("a mapping with path or size", {
    path: key(
      { ...path, title: "an absolute path" },
      "The directory in the container. It can use the same expressions as `command`. Default: the Compose service's only writable volume, or the image's only `VOLUME`.",
    ),
    size: key(
      size,
      "The size of each node's file system in a run with disk faults, from 32MiB to 64GiB.",
      "1GiB",
    ),
  }),
  path,
);

/** The long form of `data`. */
export function dataOf(written: DataConfig = {}): Exclude<DataConfig, string> {
  return typeof written === "string" ? { path: written } : written;
}

/** Where the path is in the system file. */
export function placeOfDataPath(written: DataConfig | undefined): Path {
  return typeof written === "string" ? ["data"] : ["data", "path"];
}

/** The rules for `data` that its schema cannot express. The driver checks what an expression returns. */
export function* checkData(written: DataConfig | undefined): Generator<Diagnostic> {
  const { path, size } = dataOf(written);
  if (path !== undefined && !path.startsWith("${")) {
    if (!path.startsWith("/") || posix.resolve(path) === "/") {
      const expected = "an absolute path in the container other than /, such as /var/lib/store";
      yield unexpected(placeOfDataPath(written), expected, path);
    }
  }
  const bytes = readBytes(size);
  if (bytes !== null && (bytes < 32 * 2 ** 20 || bytes > 64 * 2 ** 30))
    yield unexpected(["data", "size"], "32MiB to 64GiB", size);
}
