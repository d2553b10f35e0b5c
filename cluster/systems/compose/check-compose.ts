import { type Diagnostic, problemAt } from "../../../workloads/src/yaml/diagnostic.ts";
import type { SystemConfig } from "../system-config.ts";

/** System file keys that the Compose file defines instead. */
const setByServices = ["command", "user", "env", "files", "restart"] as const;

/** Rules that the schema cannot express, for a system whose nodes are defined in a Compose file. */
export function* checkCompose(written: SystemConfig): Generator<Diagnostic> {
  const { compose, nodes, ignore } = written;
  if (compose === undefined) {
    if (ignore === undefined) return;
    yield problemAt(["ignore"], "applies only to a Compose file, but `compose` is not set");
    return;
  }
  if (!Array.isArray(nodes)) {
    const message = `nodes: expected the services in ${compose} that are nodes, such as [db1, db2, db3], got ${nodes}`;
    yield { path: ["nodes"], message, at: "key" };
    return;
  }
  const twice = nodes.findIndex((name, at) => nodes.indexOf(name) !== at);
  if (twice !== -1) {
    yield {
      path: ["nodes", twice],
      message: `nodes: expected each service once, got ${nodes[twice]} again`,
    };
  }
  for (const key of setByServices) {
    if (written[key] === undefined) continue;
    yield problemAt([key], `cannot be combined with \`compose\`. Set it in ${compose} instead`);
  }
}
