import { Command } from "commander";
import { findByName } from "../../run/planning/find-by-name.ts";
import { driverNames } from "../choose-driver.ts";
import { lists } from "./list.ts";

/**
 * The setup that each shell needs before the script; zsh can load bash completions. `free` tests that npx has no completion
 * yet.
 */
const shells = new Map([
  ["bash", { setUp: "", free: "! complete -p npx &>/dev/null" }],
  [
    "zsh",
    {
      setUp:
        "(( $+functions[compdef] )) || { autoload -Uz compinit && compinit; }\n" +
        "autoload -Uz bashcompinit && bashcompinit\n",
      free: "! (( $+_comps[npx] ))",
    },
  ],
]);

type Entry = { readonly call: string; load(): Promise<(command: Command) => void> };

/** Declares the completion command for these commands. */
export function declareCompletion(commands: readonly Entry[]): (command: Command) => void {
  return (command) =>
    command
      .argument("<shell>", [...shells.keys()].join(" | "))
      .addHelpText(
        "after",
        `
The script completes commands, options and the names from \`whitewater list\`, also after npx.
For zsh, use \`zsh\` and \`~/.zshrc\` in the example.

Example:
  whitewater completion bash > ~/.whitewater-completion
  echo 'source ~/.whitewater-completion' >> ~/.bashrc`,
      )
      .action(async (name: string) => {
        const { setUp, free } = findByName("shell", name, shells);
        process.stdout.write(`${setUp}${await completionScript(commands, free)}`);
      });
}

async function completionScript(commands: readonly Entry[], free: string): Promise<string> {
  const cases = await Promise.all(
    commands.map(async ({ call, load }) => {
      const command = new Command(call.split(" ")[0]);
      (await load())(command);
      return await casesOf(command);
    }),
  );
  return `_whitewater() {
  # $2 is the word at the cursor, $3 the one before it.
  local command=\${COMP_WORDS[1]} first=1 names="" files=""
  if [[ \${COMP_WORDS[0]} == *npx ]]; then
    [[ $command == whitewater && $COMP_CWORD -gt 1 ]] || return 0
    command=\${COMP_WORDS[2]} first=2
  fi
  if [[ $COMP_CWORD -eq $first ]]; then
    names="${commands.map(({ call }) => call.split(" ")[0]).join(" ")} --help --version"
  else
    case "$command $3 $2" in
${cases.join("")}    esac
  fi
  COMPREPLY=($(compgen -W "$names" -- "$2"))
  local IFS=$'\\n'
  [[ -z $files ]] || COMPREPLY+=($(compgen -f -- "$2"))
}
complete -o default -o filenames -F _whitewater whitewater
if ${free}; then complete -o default -o filenames -F _whitewater npx; fi
`;
}

/** The completions within a command: option values first, then options, then arguments. */
async function casesOf(command: Command): Promise<string> {
  const name = command.name();
  const lines: string[] = [];
  const add = (pattern: string, then: string): number =>
    lines.push(`      ${pattern}) ${then} ;;\n`);
  const free: string[] = [];
  for (const { long, flags, argChoices } of command.options.filter((option) => option.required)) {
    const names = argChoices ?? (await namesOf(flags));
    const pattern = `"${name} ${long} "*`;
    if (names.length === 0) free.push(pattern);
    else add(pattern, `names="${names.join(" ")}"`);
  }
  if (free.length > 0) add(free.join(" | "), ":");
  const options = command.options.flatMap(({ long }) => long ?? []);
  add(`"${name} "*" -"*`, `names="${[...options, "--help"].join(" ")}"`);
  const names: string[] = [];
  let files = "";
  for (const argument of command.registeredArguments) {
    // The argument of `try` is a file, and never a built-in system.
    if (argument.name() === "system") continue;
    const choices = argument.description.split(" | ");
    names.push(...(choices.length > 1 ? choices : await namesOf(argument.name())));
    if (choices.length === 1 && argument.name() !== "name") files = " files=too";
  }
  if (names.length > 0) add(`"${name} "*`, `names="${names.join(" ")}"${files}`);
  return lines.join("");
}

/** The names from the list that a placeholder refers to: `--bug <id>`, `--nemesis <schedule>`, `workload`. */
async function namesOf(text: string): Promise<readonly string[]> {
  for (const word of text.match(/\w+/g) ?? []) {
    const plural = word.endsWith("s") ? word : `${word}s`;
    if (plural === "drivers") return driverNames;
    const list = lists.get(plural);
    if (list !== undefined) return (await list()).map(({ name }) => name);
  }
  return [];
}
