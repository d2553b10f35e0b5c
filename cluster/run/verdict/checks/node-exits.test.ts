import t from "tap";
import { checkUnexplainedStarts } from "./node-exits.ts";

const exit = (node: string, seconds: number, message = "the log has a hole") => ({
  node,
  atNs: seconds * 1e9,
  reason: message,
  message,
  cause: "unexplained-start",
});
const kill = (node: string, seconds: number) => ({
  effect: { down: [node] },
  injectedAt: seconds * 1e9,
});
const verdictOf = (exits: object[], records: object[] = []) =>
  checkUnexplainedStarts({ exits, records } as never)[0]?.verdict ?? "valid";

t.test(
  "an unexplained exit at a start is undecided, unless the next start repeats it",
  async (t) => {
    t.equal(verdictOf([exit("n1", 5)]), "unknown");
    t.equal(verdictOf([exit("n1", 5), exit("n1", 6)], [kill("n1", 4)]), "valid");
    t.equal(verdictOf([exit("n1", 5), exit("n1", 6), exit("n2", 20)]), "valid");
    t.equal(verdictOf([exit("n1", 5), exit("n2", 6)]), "unknown", "two nodes");
    t.equal(verdictOf([exit("n1", 5), exit("n1", 9)], [kill("n1", 8)]), "unknown", "two restarts");
    t.equal(verdictOf([exit("n1", 5), exit("n1", 6, "bad header")]), "unknown", "two errors");
    const excused = {
      ...exit("n1", 5, "no quorum"),
      cause: "missing-dependency",
      restartBecause: "a",
    };
    t.match(checkUnexplainedStarts({ exits: [excused], records: [] } as never), [
      { verdict: /^valid$/, summary: "excused 1 exit for lack of other nodes (n1: no quorum)" },
    ]);
  },
);
