import t from "tap";
import { readCall, straceFlags } from "./strace-lines.ts";

/** Escapes what is in braces, as strace does with paths. */
const read = (call: string, start = "[pid    31] 5.000000 ") =>
  readCall(
    start +
      call.replace(/\{(.*?)\}/g, (_, path) =>
        Buffer.from(path).toString("hex").replace(/../g, "\\x$&"),
      ),
    "/data",
    () => "/data/db",
  );

for (const [call, operation] of Object.entries({
  "fdatasync(7<{/data/wal/000a-00f1.log}>) = 0 <0.001>": "fsync wal/*-*.log",
  "copy_file_range(3<{/data/tmp}>, NULL, 4<{/data/log}>, NULL, 9, 0": "copy log",
  "sendfile(4<{/data/log}>, 3<{/tmp/a}>, ": "copy log",
  "fsync(3<{/data}>": "fsync .",
  'write(3<{/data/a "é">}>, ""..., 9': 'write a "é">',
  'rename("{state.tmp}", "{state}"': "rename db/state.tmp",
  'renameat(AT_FDCWD<{/}>, "{/data/x}", AT_FDCWD<{/}>, "{/data/y}"': "rename x",
  'unlinkat(4<{/data/old}>, "{0b1e2c3d-abcd-4e5f-8a9b-0c1d2e3f4a5b}", 0': "unlink old/*",
  'write(9<{socket:[123]}>, ""..., 9': undefined,
  'write(9, ""..., 9': undefined,
  "fsync(3<{/data2/log}>": undefined,
  "<... fsync resumed>) = 0": undefined,
}))
  t.equal(read(call)?.operation, operation, call);

t.strictSame(read("fsync(3<{/data}>) = 0 (DELAYED) <0.250000>", "5.000000 ")?.atMs, {
  before: 5000,
  after: 5250,
});

t.test("strace holds only the calls on the point's file, if it can select them", async (t) => {
  const selected = (operation: string) =>
    straceFlags({ operation, moment: "before" }, 50, "/data").filter((one) => /path/.test(one));

  t.same(["fsync a b", "fsync log-1", "rename tmp"].flatMap(selected), ["--trace-path=/data/a b"]);
});
