import t from "tap";
import type { NodeContainer } from "../../../interfaces/container.ts";
import { withKeptData, withoutKeptFiles } from "./kept-data.ts";

const plain: NodeContainer = { command: null, user: null, env: {}, files: {} };
const own = { name: "volume own", isEmpty: false };

t.test("the data directory and the image's volumes outlast a container", async (t) => {
  const keptBy = (node: string, settings: Partial<NodeContainer>, volumes: string[] = []) =>
    withKeptData(node, { ...plain, ...settings }, volumes).disks ?? {};
  t.same(Object.keys(keptBy("n1", { dataPath: "/data/" }, ["/wal"])), ["/wal", "/data"]);
  t.notSame(keptBy("n1", {}, ["/data"]), keptBy("n2", {}, ["/data"]), "nodes do not share them");
  const mounted = { dataPath: "/own/data", disks: { "/own": own }, inMemory: ["/run"] };
  t.same(keptBy("n1", mounted, ["/own", "/run"]), { "/own": own });
  t.throws(() => keptBy("n1", {}), /the image has no VOLUME/);
  t.throws(() => keptBy("n1", { dataPath: "/run", inMemory: ["/run"] }), /is a tmpfs/);
});

t.test(
  "a new container overwrites a file in a volume only if its version changes it",
  async (t) => {
    const [one, two] = [Buffer.from("1"), Buffer.from("2")];
    const copies = ["/own", "/owner"].map((to) => ({ from: "/here", to, files: null }));
    const files = { "/own/same": one, "/own/changed": one, "/etc/same": one };
    const previous = { ...plain, disks: { "/own": own }, copies, files };
    const next = { ...previous, files: { ...files, "/own/changed": two, "/own/new": one } };
    const left = withoutKeptFiles(next, previous);
    t.same(Object.keys(left.files), ["/own/changed", "/etc/same", "/own/new"]);
    t.same(left.copies, copies.slice(1));
  },
);
