import { statSync } from "node:fs";
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../workloads/src/yaml/yaml-source.ts";
import type { FileAccess, NodeContainer } from "../../interfaces/container.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import type { ComposeSource } from "./compose-source.ts";

type Granted = { readonly bytes: Buffer; readonly access: FileAccess };

const folders = { configs: "/", secrets: "/run/secrets/" };
/** What Compose gives to content that does not come from a file. */
const readOnly: FileAccess = { mode: 0o444, uid: 0, gid: 0 };

/** The `configs` and `secrets` of a service. A file keeps its mode and owner unless the service sets them. */
export function readGrantedFiles(
  source: ComposeSource,
  written: Mapping,
  path: Path,
): Required<Pick<NodeContainer, "files" | "fileAccess">> {
  const files: Record<string, Buffer> = {};
  const fileAccess: Record<string, FileAccess> = {};
  for (const [kind, folder] of Object.entries(folders)) {
    for (const [at, entry] of listIn(written[kind]).entries()) {
      const place = [...path, kind, at];
      source.noteOtherKeys(place, ["source", "target", "mode", "uid", "gid"]);
      const options = isMapping(entry) ? entry : { source: entry };
      const { source: name, target = name } = options;
      const to = String(target).startsWith("/") ? String(target) : `${folder}${target}`;
      const { bytes, access } = readOne(source, [kind, String(name)], place);
      if (kind === "secrets") addSecret(bytes.toString().trim());
      files[to] = bytes;
      fileAccess[to] = { ...access, ...accessOf(source, options, place) };
    }
  }
  return { files, fileAccess };
}

function readOne(source: ComposeSource, path: Path, place: Path): Granted {
  source.noteOtherKeys(path, ["file", "content", "environment", "name"]);
  const { file, content, environment } = mappingIn(source.read(...path));
  const missing = { bytes: Buffer.alloc(0), access: readOnly };
  if (typeof file === "string") {
    const part = path[0] === "secrets" ? ({ holds: "secret" } as const) : {};
    const bytes = source.readNamed(file, [...path, "file"], part);
    if (bytes === null) return missing;
    const { mode, uid, gid } = statSync(source.resolve(file, [...path, "file"]));
    return { bytes, access: { mode: mode & 0o777, uid, gid } };
  }
  const text =
    typeof environment === "string" ? source.scopeOf(path).variables(environment) : content;
  if (typeof text === "string") return { bytes: Buffer.from(text), access: readOnly };
  source.refuse(place, `${path.join(".")}: expected file, content or environment with a value`);
  return missing;
}

function accessOf(source: ComposeSource, options: Mapping, place: Path): Partial<FileAccess> {
  const access: { mode?: number; uid?: number; gid?: number } = {};
  for (const key of ["mode", "uid", "gid"] as const) {
    const { [key]: written } = options;
    if (written === undefined) continue;
    const value = key === "mode" ? readMode(written) : Number(written);
    if (Number.isInteger(value) && value >= 0) access[key] = value;
    else {
      const expected = key === "mode" ? "an octal mode such as 0440" : "a numeric id";
      source.refuse([...place, key], `${key}: expected ${expected}, got ${written}`);
    }
  }
  return access;
}

/** A string is octal; YAML has already converted a number. NaN if it is no file mode. */
export function readMode(written: unknown): number {
  const mode = typeof written === "number" ? written : Number(`0o${written}`);
  return mode <= 0o7777 ? mode : Number.NaN;
}
