import t from "tap";
import { findExited } from "./gone-nodes.ts";

t.test("a node has exited for good only if nothing has started it since", async (t) => {
  const crashes = ["api", "restarted", "restarting"].map((node) => ({ node, blame: "system" }));
  const exits = [...crashes, { node: "restarting", blame: "nobody" }];

  const exited = await findExited(exits as never, {
    probeProcess: async (node) => (node === "restarted" ? "answers" : "refused"),
  });

  t.same(exited, ["api"]);
});
