/** Sorts node names as people count them: n2 comes before n10. */
export const compareNodes: (one: string, other: string) => number = new Intl.Collator("en", {
  numeric: true,
}).compare;
