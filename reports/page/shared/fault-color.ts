import { traitsOf } from "../../nodes/fault-traits.ts";

/** The name of the CSS variable that has the color of a kind of fault. */
export function colorOf(kind: string): string {
  // The coverage of an application counts a kill with SIGTERM as a `restart`.
  const { color = "olive" } = traitsOf(kind === "restart" ? "kill" : kind);
  return `fault-${color}`;
}

/** The inline style that gives an element the color of a kind of fault. */
export function hueOf(kind: string): { readonly "--hue": string } {
  return { "--hue": `var(--${colorOf(kind)})` };
}
