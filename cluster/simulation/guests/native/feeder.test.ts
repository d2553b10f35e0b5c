import { execFileSync } from "node:child_process";
import { constants, openSync, readSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { Feeder } from "./feeder.ts";

t.test("a read gets one line, unless the program is far behind", async (t) => {
  const path = join(t.testdir(), "input");
  execFileSync("mkfifo", [path]);
  const input = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const feeder = new Feeder(path, openSync(path, "w"));
  t.teardown(() => feeder.close());
  const buffer = Buffer.alloc(100);
  const readAfter = (...times: number[]): string => {
    for (const ms of times) feeder.feed(ms);
    return buffer.toString("utf8", 0, readSync(input, buffer));
  };

  feeder.add([..."abcde"], 0);
  t.equal(readAfter(0, 1, 2), "a\n");
  t.equal(readAfter(3, 4), "b\n");
  t.equal(readAfter(5, 6, 20), "c\nd\ne\n");
  t.equal(feeder.feed(21), false);
});
