import { type Command, Option } from "commander";
import { aliases } from "../../interfaces/aliases.ts";

function renamedFlags(command: string | undefined): [current: string, former: string][] {
  return Object.entries(aliases.flags).flatMap(([name, flags]) =>
    name === command ? Object.entries(flags) : [],
  );
}

/** Lets a command accept the former names of its flags. Its action reads only the current names. */
export function acceptFormerFlags(command: Command): void {
  for (const [name, former] of renamedFlags(command.name())) {
    const option = new Option(`--${former} <value>`, `the former name of --${name}`);
    command.addOption(option.conflicts(name)).hook("preAction", () => {
      const value = command.getOptionValue(former);
      if (value !== undefined) command.setOptionValue(name, value);
    });
  }
}

/** Spells the flags in an error message as the user typed them. */
export function withTypedFlags(message: string, args: readonly string[]): string {
  return renamedFlags(args[0])
    .filter(([, former]) => args.some((word) => word.split("=")[0] === `--${former}`))
    .reduce((text, [name, former]) => text.replaceAll(`--${name}`, `--${former}`), message);
}
