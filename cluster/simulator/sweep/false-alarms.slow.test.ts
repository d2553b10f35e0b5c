import t from "tap";
import { runCli } from "../../testing/cli.ts";

t.test(
  "a node that catches up through snapshots of one character per message is live",
  async (t) => {
    const { code, stdout } = await runCli("sim", "search-raft-kv", "--seeds", "849..849");
    t.equal(code, 0, stdout);
  },
);
