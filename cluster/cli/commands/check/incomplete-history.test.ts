import { join } from "node:path";
import t from "tap";
import { callCli } from "../../testing/call-cli.ts";

t.test("a history that could not have failed says so", async (t) => {
  const table = (write: string, read: string): string =>
    `op,value,status,call,return\nwrite,4,${write},1,2\nread,4,${read},3,4\n`;
  const folder = t.testdir({
    lost: table("timeout", "timeout"),
    unread: table("ok", "timeout"),
    read: table("timeout", "ok"),
  });
  const files = ["lost", "unread", "read"].map((name) => join(folder, name));
  const { code, stdout } = await callCli("check", ...files, "--model", "register", "--json");

  t.equal(code, 3);
  const histories: { verdict: string; notes: string[] }[] = JSON.parse(stdout).histories;
  t.same(
    histories.map(({ verdict, notes }) => [verdict, notes.join().includes("no read succeeded")]),
    [
      ["vacuous", false],
      ["vacuous", true],
      ["valid", false],
    ],
  );
});
