import type { FaultCall } from "../../plan/nemesis-spec.ts";

type Action = "injection" | "heal";

/** The parameter `background` of the faults whose actions take long enough for another fault to interrupt them. */
export function backgroundSchema(...actions: readonly Action[]): object {
  return {
    enum: actions,
    description:
      "With `sequential`: the entry's script does not wait for this part of the fault to finish, so its next step can interrupt it. Default: the script waits.",
  };
}

export function isInBackground({ parameters }: FaultCall, action: Action): boolean {
  return parameters["background"] === action;
}
