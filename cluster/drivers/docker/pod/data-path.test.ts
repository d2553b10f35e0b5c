import t from "tap";
import { chooseDataPath } from "./data-path.ts";

const disk = { name: "volume", isEmpty: false };
const shared = { dataDisks: ["/all"], sharedDisks: { "/all": ["db2"] } };

t.test("the data directory is the written one, the service's volume, or the image's", async (t) => {
  t.equal(
    chooseDataPath({ dataPath: "/srv//data/", dataDisks: ["/own"] }, ["/image"]),
    "/srv/data",
  );
  t.equal(chooseDataPath({ dataDisks: ["/own"] }, ["/image"]), "/own");
  t.equal(chooseDataPath({ dataDisks: ["/logs", "/image"] }, ["/image/"]), "/image");
  t.equal(chooseDataPath({ ...shared, dataDisks: ["/all", "/own"] }, []), "/own");
  t.equal(chooseDataPath(shared, ["/image"]), "/image");
  t.equal(chooseDataPath({ dataPath: "/data" }, ["/data", "/database"]), "/data");
});

t.test("a directory that cannot be a node's disk is rejected with a remedy", async (t) => {
  const mistakes = [
    [{}, [], /the image has no VOLUME.*`data: \/var\/lib\/store`/],
    [{}, ["/a", "/b"], /the image has several volumes \(\/a, \/b\)/],
    [{ dataDisks: ["/a", "/b"] }, ["/c"], /the service has several volumes \(\/a, \/b\)/],
    [shared, [], /\/all cannot be a node's disk, because it is shared with db2/],
    [shared, ["/all"], /shared with db2/],
    [{ dataPath: "n1" }, [], /expected an absolute path other than \/, got "n1"/],
    [{ dataPath: "/" }, [], /other than \//],
    [{ dataPath: "/a", inMemory: ["/a:size=1m"] }, [], /\/a is a tmpfs/],
    [{ dataPath: "/a" }, ["/a/b"], /\/a\/b is a separate mount.*`data: \/a\/b`/],
    [{ dataPath: "/a", disks: { "/a/wal": disk } }, [], /\/a\/wal is a separate mount/],
  ] as const;
  for (const [described, volumes, message] of mistakes)
    t.throws(() => chooseDataPath(described, volumes), { name: "InputError", message });
});
