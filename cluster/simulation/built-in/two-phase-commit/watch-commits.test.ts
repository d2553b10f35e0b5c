import t from "tap";
import { watchCommits } from "./watch-commits.ts";

/** Checks the steps of one transaction, each written as `GROUP EVENT`. */
function judge(...steps: string[]): string {
  const watch = watchCommits();
  for (const [time, step] of steps.entries()) {
    const [group = "", event = ""] = step.split(" ");
    watch.observe("n1", { kind: "transaction", id: 1, group, event }, time);
  }
  const { verdict, summary } = watch.judge([]);
  return `${verdict}: ${summary}`;
}

t.test("a decision to commit needs a yes from every site", async (t) => {
  const decided = "coordinator decided";
  t.match(judge("A prepared", "B refused", decided, "A committed"), /^invalid.*site B voted no/);
  t.match(judge("A prepared", decided, "B committed"), /^invalid.*site B had not voted/);
  t.match(judge("A prepared", "B prepared", decided, "B committed"), /^valid/);
  t.match(judge("A prepared", "B refused", "A aborted"), /^valid/);
});
