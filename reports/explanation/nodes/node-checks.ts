// The checks of the nodes are no checkers of histories, and stored results identify them only by name.

type Named = { readonly checker: string };

/** Its anomalies are nodes that did not come back after a fault. */
export const isOfRestarts = ({ checker }: Named): boolean => checker === "restarts";

/** Its anomalies are processes that ended. */
export const isOfExits = (check: Named): boolean =>
  check.checker === "exits" || isOfRestarts(check);

/** Its anomalies are errors that the system reported itself. */
export const isOfOutput = ({ checker }: Named): boolean => ["assertions", "logs"].includes(checker);
