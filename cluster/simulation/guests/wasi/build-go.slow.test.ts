import { join } from "node:path";
import t from "tap";
import { prepare } from "../prepare.ts";
import { useWasiGo } from "./testing/use-wasi-go.ts";

t.test("a package that does not build for WASI", useWasiGo(), async (t) => {
  const folder = t.testdir({
    "go.mod": "module example\n",
    unix: { "main.go": 'package main\nimport "syscall"\nfunc main() { syscall.Flock(0, 0) }' },
    broken: { "main.go": "package main\nfunc main() { missing() }" },
    library: { "a.go": "package library" },
  });
  const build = (name: string) => prepare(join(folder, name), join(folder, "cache"));
  t.match(await build("unix/main.go"), { kind: "native", whyNative: /undefined: syscall.Flock/ });
  await t.rejects(build("broken"), /does not compile:\n.*main.go:2.*undefined: missing/);
  await t.rejects(build("library"), /is a library/);
});
