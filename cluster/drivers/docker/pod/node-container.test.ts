import t from "tap";
import { pack } from "tar-stream";
import { createNodeContainer, exitDeadline, failingDisk } from "./node-container.ts";
import type { Pod } from "./pod.ts";

t.test("a node may exit during a fault and for 10 s after it", async (t) => {
  t.equal(exitDeadline(new Set(["disk fault"]), 0, 5000), Infinity);
  t.equal(exitDeadline(new Set(), Infinity, 5000), 15_000);
  t.equal(exitDeadline(new Set(), 15_000, 9000), 15_000, "a repeated heal does not extend it");
  t.equal(exitDeadline(new Set(), 0, 5000), 0, "a heal gives nothing to a new process");
});

t.test("starting a node that is about to exit is not an error", async (t) => {
  const container = {
    start: () => Promise.reject(Object.assign(new Error(""), { statusCode: 304 })),
    inspect: async () => ({ State: { Running: false, Pid: 0 } }),
  };
  const pod = { node: "n1", container } as unknown as Pod;
  const node = createNodeContainer(pod, {
    onExit: () => {},
    isRestarted: false,
    onStart: () => undefined,
    watchOutput: null,
  });
  await t.resolves(node.start());
});

t.test("a restart policy covers an exit right after a heal", async (t) => {
  let exit = (_: object): void => {};
  const container = {
    start: async () => {},
    kill: async () => {},
    wait: () =>
      new Promise((resolve) => {
        exit = resolve;
      }),
    logs: async () => Buffer.alloc(0),
    inspect: async () => ({ State: { Running: false, Pid: 0 } }),
  };
  const pod = { node: "api", container, service: { restarts: "always" } } as unknown as Pod;
  const exits: object[] = [];
  const node = createNodeContainer(pod, {
    onExit: (one) => exits.push(one),
    isRestarted: false,
    onStart: () => undefined,
    watchOutput: null,
  });

  await node.start();
  node.allowExit("memory limit", true);
  node.allowExit("memory limit", false);
  exit({ StatusCode: 1 });
  await node.kill();

  t.match(exits, [{ isRestarted: true }]);
});

t.test("a failing disk excuses an exit, but not a crash that it does not explain", async (t) => {
  const isReported = async (
    cause: string,
    StatusCode: number,
    log: string,
    file?: string,
  ): Promise<boolean> => {
    const ended = Promise.withResolvers();
    const header = Buffer.from([1, 0, 0, 0, 0, 0, log.length >> 8, log.length]);
    const container = {
      start: async () => {},
      kill: async () => {},
      wait: () => ended.promise,
      logs: async () => Buffer.concat([header, Buffer.from(log)]),
      inspect: async () => ({ State: { Running: false, Pid: 0 }, Config: {} }),
      exec: () => Promise.reject(Object.assign(new Error("is not running"), { statusCode: 409 })),
      getArchive: async () => {
        const archive = pack();
        archive.entry({ name: "kv.log" }, file ?? "");
        archive.finalize();
        return archive;
      },
    };
    const exits: object[] = [];
    const node = createNodeContainer(
      { node: "n1", container, logs: file ? ["/kv.log"] : [] } as unknown as Pod,
      {
        onExit: (one) => exits.push(one),
        isRestarted: false,
        onStart: () => undefined,
        watchOutput: null,
      },
    );
    await node.start();
    node.allowExit(cause, true);
    ended.resolve({ StatusCode });
    await node.kill();
    return exits.length > 0;
  };
  const assertion = "kv: log.c:9: truncate: Assertion `index < next' failed.\n";

  t.equal(await isReported(failingDisk, 134, assertion), true);
  t.equal(await isReported(failingDisk, 139, ""), true);
  t.equal(await isReported(failingDisk, 134, "", assertion), true, "in a log file");
  t.equal(await isReported(failingDisk, 134, assertion, "served\n".repeat(30)), true);
  t.equal(await isReported(failingDisk, 1, "", assertion), false, "of an earlier process");
  t.equal(await isReported(failingDisk, 139, "ENOSPC\n", "served\n".repeat(30)), false);
  t.equal(await isReported(failingDisk, 139, "", "No space left on device\n"), false);
  t.equal(await isReported(failingDisk, 134, `write: Input/output error\n${assertion}`), false);
  const frames = "/kv(flush+0x1) [0x2]\n".repeat(30);
  t.equal(await isReported(failingDisk, 134, `${assertion}${frames}`), true);
  for (const error of ["No space left on device", "Operating system error number 28", "(errno 5)"])
    t.equal(await isReported(failingDisk, 134, `${error}\n${assertion}${frames}`), false, error);
  t.equal(await isReported(failingDisk, 2, "panic: failed to save the log\n"), false);
  t.equal(await isReported(failingDisk, 134, "the watchdog expired\n"), false);
  t.equal(await isReported("damage", 134, assertion), false);
});

t.test("a node of a cluster gets the stop signal of its image", async (t) => {
  const signals: unknown[] = [];
  let exit = (_: object): void => {};
  const container = {
    start: async () => {},
    kill: async (options?: { signal: string }) => {
      signals.push(options?.signal);
      exit({ StatusCode: 0 });
    },
    wait: () =>
      new Promise((resolve) => {
        exit = resolve;
      }),
    logs: async () => Buffer.alloc(0),
    inspect: async () => ({ State: { Running: !signals[0] }, Config: { StopSignal: "SIGINT" } }),
  };
  const node = createNodeContainer({ node: "n1", container } as unknown as Pod, {
    onExit: () => {},
    isRestarted: false,
    onStart: () => undefined,
    watchOutput: null,
  });

  await node.start();
  await node.terminate();

  t.equal(signals[0], "SIGINT");
});
