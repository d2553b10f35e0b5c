import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { settled } from "../../drivers/docker/testing/boot-echo.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { gatedStore, gatedSystem } from "../../systems/testing/gated-store.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { readyContract } from "../../tools/testing/ready-contract.ts";

// How a system starts, and fails to start, in containers.

const docker = await requireDocker();

/** `before` is a line of shell that runs before the store. */
function writeSystem(t: Test, more: string, before = "true"): string {
  const container = `files: { /store.cjs: store.cjs }
env: { GATE: /tmp/gate, STORE_PASSWORD: correct-horse }
admin: { open: touch /tmp/gate, close: rm /tmp/gate }
command: |
  ${before}
  exec node /store.cjs 0.0.0.0:8080
`;
  return t.testdir({ "store.cjs": gatedStore, "system.yaml": gatedSystem + container + more });
}

async function trySystem(folder: string) {
  const end = await startCli(["try", "system.yaml", "--out", "out"], folder).ended;
  return { ...end, log: readFileSync(join(folder, "out/logs/n1.log"), "utf8") };
}

for (const probe of ["log: is ready", "command: test -e /tmp/gate"]) {
  t.test(`the probe { ${probe} } follows the current start`, docker, async (t) => {
    const file = join(writeSystem(t, `ready: { ${probe} }`), "system.yaml");
    await readyContract(t, dockerDriver(), file, (isOpen, { runOrder }) =>
      settled((done) => runOrder?.("n1", isOpen ? "open" : "close", done)),
    );
  });
}

t.test("a node may become ready only through its setup", docker, async (t) => {
  const folder = writeSystem(t, "setup: touch /tmp/gate\nready: { log: is ready }");
  t.match(await trySystem(folder), { code: 0, log: /is ready/ });
});

t.test("a failed setup names timeouts.setup, and the logs are saved", docker, async (t) => {
  const setup = "setup: printf '\\033[31mno quorum'; false\ntimeouts: { setup: 3s }";
  const { code, stderr, log } = await trySystem(writeSystem(t, setup));
  t.equal(code, 69);
  t.match(
    stderr,
    /system.yaml:15:1: setup: .*\n {2}The last attempt exited with code 1: no quorum\n/,
  );
  t.match(stderr, /raise timeouts.setup \(now 3s\).\n {2}The system cannot reach servers/);
  t.match(stderr, /`network: open` in the system file\nlogs {4}out\/logs\n$/);
  t.match(log, /with \*\*\*\nlistening/);
});

t.test("a slow start does not use up timeouts.setup", docker, async (t) => {
  const setup = "setup: test -e /tmp/started\ntimeouts: { setup: 3s }";
  const { code, stderr } = await trySystem(writeSystem(t, setup, "sleep 5; touch /tmp/started"));
  t.equal(code, 0, stderr);
});

t.test(
  "log files are saved and marked as clipped, also of a node that exited",
  docker,
  async (t) => {
    const write = "seq 300000 >/tmp/big.log; echo other >/tmp/other.txt";
    for (const [before, expected] of [
      [write, 0],
      [`${write}; exit 1`, 69],
    ] as const) {
      const { code, log } = await trySystem(writeSystem(t, "logs: [/tmp/*.log]", before));
      t.equal(code, expected);
      t.match(
        log.slice(0, 300),
        /^\[whitewater\] This log is clipped: only the last 1 MB .*==> \/tmp\/big.log\n/s,
      );
      t.match(log.slice(-20), /\n300000\n$/);
    }
  },
);

t.test("output that Docker has rotated away is marked as clipped", docker, async (t) => {
  // Docker buffers over 1 MB of output before it stores it, so the rest must be enough for a rotation.
  const { log } = await trySystem(writeSystem(t, "", "seq -f %030g 300000"));
  t.match(log.slice(0, 200), /^\[whitewater\] This log is clipped: Docker may have dropped/);
});
