import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { unseenBugs, withBug } from "./unseen-bugs.ts";

// If this fails, ask someone who does not work on the search to adapt the listed bugs to the new code.
t.test("the text of each unseen bug occurs exactly once in its file", async (t) => {
  const outdated = unseenBugs.filter((bug) => {
    const file = join(projectRoot, bug.file);
    return !existsSync(file) || withBug(readFileSync(file, "utf8"), bug) === null;
  });
  t.equal(new Set(unseenBugs.map(({ id }) => id)).size, 20);
  t.equal(outdated.map(({ id }) => id).join(", "), "");
});

t.test("an edit needs exactly one match", async (t) => {
  const edit = { find: "<=", replacement: "<" };
  t.equal(withBug("a <= b", edit), "a < b");
  t.equal(withBug("a > b", edit), null);
  t.equal(withBug("a <= b <= c", edit), null);
});
