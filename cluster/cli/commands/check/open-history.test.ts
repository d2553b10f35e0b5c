import { readFileSync } from "node:fs";
import t from "tap";
import { withHistory } from "./open-history.ts";

t.test("the history of a run ends where the run's own checks ended", async (t) => {
  const lines = ['{"whitewater":1}\n', '{"index":0,"time":4}\n', '{"index":1,"time":5}\n'];
  const read = (result: object): Promise<string> => {
    const dir = t.testdir({
      "history.jsonl": lines.join(""),
      "result.json": JSON.stringify(result),
    });
    return withHistory(dir, async ({ file }) => readFileSync(file, "utf8"));
  };

  t.equal(await read({ checkedUntilNs: 5 }), lines.slice(0, 2).join(""));
  t.equal(await read({ checkedUntilNs: null }), lines.join(""));
});
