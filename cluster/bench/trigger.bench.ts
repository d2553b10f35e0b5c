import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { startCli } from "../testing/cli.ts";
import { median } from "../testing/raft-kv-cluster.ts";

// Measures the time from a log line in a Docker node until the kill that it triggers has stopped that node, in a whole run. The
// node measures it: after the line, it prints the elapsed time every millisecond until it dies.

const program = `const values = {};
require("node:http").createServer(({ url }, response) => {
  const [, key, value] = url.split("/");
  if (value !== undefined) values[key] = value;
  response.end(JSON.stringify({ value: values[key] ?? null }));
}).listen(8080);
setTimeout(() => {
  const start = performance.now();
  console.log("mark");
  setInterval(() => console.log("alive " + (performance.now() - start).toFixed(1)), 1);
}, 2500);`;

const system = {
  system: "marker",
  image: { packages: ["etcd-server"] },
  nodes: 1,
  port: 8080,
  command: "node /marker.js",
  files: { "/marker.js": "./marker.js" },
  model: "register",
  operations: {
    read: { http: `GET /\${key}`, value: `\${body.value}` },
    write: { http: `POST /\${key}/\${value}` },
  },
};

const workload = {
  name: "trigger",
  system: "./system.yaml",
  clients: 3,
  duration: "50s",
  rate: "100/s",
  operations: [{ f: "read" }, { f: "write" }],
  nemesis: {
    quiet: { first: "0s", last: "0s" },
    faultLimits: "beyond",
    faults: [
      { fault: "kill", when: { log: "^mark$" }, nodes: "event-node", restartAfter: "500ms" },
    ],
  },
  model: "register",
  check: [{ checker: "stats" }],
};

const folder = mkdtempSync(join(tmpdir(), "whitewater-bench-"));
try {
  writeFileSync(join(folder, "marker.js"), program);
  writeFileSync(join(folder, "system.yaml"), JSON.stringify(system));
  writeFileSync(join(folder, "workload.yaml"), JSON.stringify(workload));
  const { stderr } = await startCli(["run", "workload.yaml", "--out", "run"], folder).ended;
  const delays = readDelays(stderr);
  console.log(
    `a log trigger killed a Docker node ${median(delays).toFixed(0)} ms after the line (target: at most 100; ` +
      `median of ${delays.length}; ${delays.map(Math.round).join(", ")}; load average ${loadavg()[0]?.toFixed(1)})`,
  );
} finally {
  rmSync(folder, { recursive: true });
}

/** Leaves out the first mark, which may precede the load, and the last one, which may follow it. */
function readDelays(stderr: string): number[] {
  try {
    const marks = readFileSync(join(folder, "run/logs/n1.log"), "utf8")
      .split("mark\n")
      .slice(2, -1);
    if (marks.length < 5) throw new Error(`only ${marks.length} marks`);
    return marks.map((text) => Number([...text.matchAll(/alive (.+)/g)].at(-1)?.[1] ?? 0));
  } catch (cause) {
    throw new Error(`the run failed:\n${stderr}`, { cause });
  }
}
