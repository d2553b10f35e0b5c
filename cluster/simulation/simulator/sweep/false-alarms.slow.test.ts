import { join } from "node:path";
import t from "tap";
import { runCli } from "../../../tools/testing/cli.ts";

t.test("nodes that catch up through snapshots of one character per message are live", async (t) => {
  const text = `name: tiny-chunks
system: raft-kv
search: true
nodes: 7
options: { snapshotChunkChars: 1, snapshotEntriesMax: 5 }`;
  const file = join(t.testdir({ "w.yaml": text }), "w.yaml");
  const { code, stdout } = await runCli("sim", file, "--seeds", "1..40");
  t.equal(code, 0, stdout);
});
