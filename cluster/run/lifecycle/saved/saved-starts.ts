import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { shellWord } from "../../../../reports/wording/pasteable.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { NodeStart } from "../../../interfaces/node-start.ts";
import { hideSecrets, isName } from "../../../interfaces/secrets/secrets.ts";
import { isSecret, redactFile } from "../../../systems/archive/redact.ts";

const startsFile = "nodes.json";

/** Records each node's address and commands, because `bundle` must not evaluate a system file. `variables` are those of Compose. */
export async function saveStarts(
  runDir: string,
  starts: readonly NodeStart[],
  variables: ReadonlyMap<string, string> = new Map(),
): Promise<void> {
  const saved = starts.map(({ node, address, words = [], env = {}, setup = [] }) => {
    // These include secrets that are too short to be masked everywhere.
    const named = [...variables, ...Object.entries(env)]
      .filter(([name, value]) => isSecret(name, value) && !/CLUSTER_TOKEN$/.test(name))
      .sort(([, a], [, b]) => b.length - a.length);
    const hide = (text: string): string =>
      named
        .filter(([, value]) => !isName(value))
        .reduce((rest, [, value]) => rest.replaceAll(value, "***"), hideSecrets(text));
    // The patterns of secrets do not match inside the quotes of a shell.
    const quote = (text: string): string => shellWord(redactFile("", hide(text)));
    const isScript = words.length === 3 && words[0] === "sh" && words[1] === "-c";
    const lines = [
      ...Object.entries(env).map(([name, value]) => {
        // A password that is also a name, such as `postgres`, is hidden only in its own variable, to keep the command readable.
        const isPassword = isName(value) && named.some(([one]) => one === name);
        return `export ${name}=${quote(isPassword ? "***" : value)}`;
      }),
      isScript ? hide(words[2] ?? "") : hideSecrets(words.map(quote).join(" ")),
    ];
    const script = (parts: string[]) => redactFile("", parts.join("\n")).trim() || undefined;
    return { node, address, command: script(lines), setup: script(setup.map(hide)) };
  });
  await writeFile(join(runDir, startsFile), `${JSON.stringify(saved, null, 2)}\n`);
}

/** Empty for a simulated run, and for a run of an earlier release. */
export async function readStarts(runDir: string): Promise<Mapping[]> {
  const saved = readFile(join(runDir, startsFile), "utf8").then(JSON.parse);
  return listIn(await saved.catch(() => [])).map(mappingIn);
}
