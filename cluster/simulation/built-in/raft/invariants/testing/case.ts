import type { Invariant } from "../../invariants.ts";
import type { Story } from "../../testing/story.ts";

/** A trace that violates an invariant, and a similar trace that is correct. */
export type Case = {
  readonly invariant: Invariant;
  readonly name: string;
  readonly broken: (story: Story) => Story;
  /** The pattern that the violation's summary must match. */
  readonly says: RegExp;
  readonly near: (story: Story) => Story;
};

export const three: readonly string[] = ["n1", "n2", "n3"];

/** n1 is the leader of term 1. Every node has index 1, and n1 has committed it. */
export function settled(story: Story): Story {
  return story.elect("n1", 1, ["n2", "n3"]).replicate("n1", ["n2", "n3"]).commit("n1", 1);
}
