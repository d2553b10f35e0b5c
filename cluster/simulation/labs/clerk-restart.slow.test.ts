import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { writeCounterIdLab } from "./testing/correct-variants.ts";
import { requireGo } from "./testing/require-go.ts";
import { useOwnCache } from "./testing/use-own-cache.ts";
import { editLab } from "./testing/write-lab.ts";

const signal = `package kvsrv

import "syscall"

func signal(number int) { syscall.Kill(syscall.Getpid(), syscall.Signal(number)) }

const kill, stop = int(syscall.SIGKILL), int(syscall.SIGSTOP)
`;

const cases = [
  { name: "is killed", statement: "signal(kill)", code: 2, failed: ["clerks: unknown"] },
  { name: "hangs", statement: "signal(stop)", code: 2, failed: ["clerks: unknown"] },
  {
    name: "panics",
    statement: 'panic("planted")',
    code: 1,
    failed: ["clerks: unknown", "exits: invalid"],
  },
];

for (const { name, statement, ...expected } of cases) {
  t.test(
    `ids from a counter cause no anomaly if the clerk process ${name}`,
    requireGo,
    async (t) => {
      const folder = t.testdir({ src: {}, cache: {} });
      useOwnCache(join(folder, "cache"));
      const student = join(folder, "src");
      writeCounterIdLab(student);
      writeFileSync(join(student, "kvsrv/signal.go"), signal);
      const next = "ck.number++";
      editLab(student, "kvsrv/client.go", next, `${next}\nif ck.number == 50 { ${statement} }`);
      const flags = ["--lab", "kvsrv", "--driver", "process", "--nemesis", "none", "--out", "run"];
      const { code } = await startCli(["lab", "src", ...flags], folder).ended;
      const { checks, sentence }: RunResult = JSON.parse(
        readFileSync(join(folder, "run/result.json"), "utf8"),
      );
      const failed = checks
        .filter(({ verdict }) => verdict === "invalid" || verdict === "unknown")
        .map(({ checker, verdict }) => `${checker}: ${verdict}`);
      t.same({ code, failed }, expected, sentence);
    },
  );
}
