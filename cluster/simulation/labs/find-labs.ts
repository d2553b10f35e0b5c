import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { InputError } from "../../interfaces/errors.ts";
import { findByName } from "../../run/planning/find-by-name.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { type Lab, labs } from "./labs.ts";

/** A student's folder: the one with `go.mod`. */
export type Course = {
  /** An absolute path, with symbolic links resolved. */
  readonly folder: string;
  /** The module path, which is the prefix of imports. */
  readonly module: string;
  /** The required Go version, such as `1.22`. */
  readonly goVersion: string;
  /** The labs that exist, finished or not, in the order of `labs`. */
  readonly labs: readonly Lab[];
};

/** Throws an `InputError` for a wrong folder, naming the right one if it is nearby. */
export function findCourseFolder(path: string): string {
  if (!existsSync(path) || !statSync(path).isDirectory()) {
    throw new InputError(`${path} is not a folder. Pass the lab folder that contains go.mod`);
  }
  const folder = realpathSync(path);
  if (!existsSync(join(folder, "go.mod"))) throw new InputError(withoutModule(path, folder));
  return folder;
}

/** Throws an `InputError` if the folder has no key-value lab. `named` selects one lab. */
export function findLabs(path: string, named?: string): Course {
  const folder = findCourseFolder(path);
  const text = readFileSync(join(folder, "go.mod"), "utf8");
  const module = /^module\s+"?([^\s"]+)/m.exec(text)?.[1];
  if (module === undefined) throw new InputError(`${join(path, "go.mod")} has no module directive`);
  const wanted = named === undefined ? labs : [findByName("lab", named, labsByName)];
  const found = wanted.filter(({ name }) =>
    ["client.go", "server.go"].every((file) => existsSync(join(folder, name, file))),
  );
  if (found.length === 0) {
    const names = wanted.map(({ name }) => name).join(", ");
    const lacks = named === undefined ? `key-value lab. Expected one of ${names},` : names;
    throw new InputError(`${path} has no ${lacks} with client.go and server.go`);
  }
  return { folder, module, goVersion: /^go\s+([\d.]+)/m.exec(text)?.[1] ?? "1.16", labs: found };
}

const labsByName = new Map(labs.map((lab) => [lab.name, lab]));

function withoutModule(path: string, folder: string): string {
  const near = [join(folder, "src"), dirname(folder), dirname(dirname(folder))].find((other) =>
    existsSync(join(other, "go.mod")),
  );
  const message = `${path} has no go.mod`;
  return near === undefined
    ? `${message}. Pass the lab folder, which the course calls src, or restore its go.mod`
    : `${message}. Try \`${typedCommand("lab", resolve(near))}\``;
}
