import t from "tap";
import { lockedOut } from "./locked-out.ts";

/** Each call is its user, its node, and + if it was served. */
function gapsOf(calls: string) {
  const exchanges = calls
    .trim()
    .split(" ")
    .map(([user, node, served], time) => ({
      call: { user: Number(user) },
      end: { time, node, type: served ? "ok" : "info", error: "400 bad token" },
    }));
  return lockedOut({ timeline: { exchanges } } as never);
}

t.test("a user who is no longer served leaves a gap in the load", async (t) => {
  t.match(gapsOf("0a+ 1a ".repeat(20)), [{ text: /user 1 .*400 bad token/ }]);
  t.same(gapsOf(`${"0a+ 1a ".repeat(20)}1a+`), [], "unless the user recovers");
  t.same(gapsOf("0a 1a ".repeat(30)), [], "or everyone fails");
  t.same(gapsOf("0a+ 1b ".repeat(30)), [], "or only another node serves");
});
