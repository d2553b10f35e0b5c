import t from "tap";
import { compareLogs } from "../testing/compare-logs.ts";
import { logClasses } from "./classes.ts";

t.setTimeout(1_800_000);

t.test(
  "the checker agrees with its reference on 100,000 histories",
  { timeout: 1_800_000 },
  async (t) => {
    const { reached, differences } = compareLogs(100_000);

    t.comment(JSON.stringify(reached));
    t.same(differences.slice(0, 5), []);
    t.same(
      Object.keys(logClasses).filter((name) => (reached[name] ?? 0) < 100),
      [],
    );
    t.ok((reached["valid"] ?? 0) >= 25_000);
  },
);
