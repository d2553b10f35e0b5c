import { join } from "node:path";
import t from "tap";
import { readNamed } from "../../run/prepare/named-file.ts";

t.test("a user's file is read as it was saved, or one sentence says why not", async (t) => {
  const folder = t.testdir({
    utf16: Buffer.from("\ufeffname: Rösten\n", "utf16le"),
    old: Buffer.from("name: x\nsummary: Rösten\n", "latin1"),
  });
  const read = (name: string) => readNamed(join(folder, name), "workloads");
  t.match(await read("utf16"), { text: "name: Rösten\n" });
  await t.rejects(read("old"), {
    name: "InputError",
    message: /old: the text is not valid UTF-8: save the file as UTF-8$/,
    cause: undefined,
  });
});

t.test("a folder does not hide the workload of its name", async (t) => {
  const before = process.cwd();
  process.chdir(t.testdir({ quickstart: {} }));
  t.teardown(() => process.chdir(before));
  t.match(await readNamed("quickstart", "workloads"), { text: /^name: quickstart$/m });
});

t.test("a system's workload is named by its path", async (t) => {
  t.match(await readNamed("etcd/known/20418", "workloads"), { text: /^system: /m });
});
