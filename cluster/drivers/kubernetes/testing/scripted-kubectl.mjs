import { chmodSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";

/**
 * Puts a kubectl on PATH that runs `script` in a folder with these `files`. The script finds its standard input in `$input`.
 * Returns a function that reads the calls that match a pattern, each with its input.
 */
export function scriptedKubectl(t, script, files = {}) {
  const kubectl = `#!/bin/sh
    cd "$(dirname "$0")"
    case "$*" in *--filename=-*) input=$(cat); echo "$* $input" ;; *) echo "$*" ;; esac >>calls
    ${script}`;
  const folder = t.testdir({ ...files, kubectl, calls: "" });
  chmodSync(join(folder, "kubectl"), 0o755);
  const { PATH } = process.env;
  process.env.PATH = `${folder}${delimiter}${PATH}`;
  t.teardown(() => Object.assign(process.env, { PATH }));
  return (pattern) =>
    readFileSync(join(folder, "calls"), "utf8")
      .split("\n")
      .filter((line) => pattern.test(line));
}
