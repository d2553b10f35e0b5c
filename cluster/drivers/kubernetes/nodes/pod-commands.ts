import type { NodePlace, SetupStep } from "../../../interfaces/container.ts";
import type { Exec } from "../../../interfaces/control.ts";
import type { Address, NodeName } from "../../../interfaces/node-env.ts";
import type { NodeStart } from "../../../interfaces/node-start.ts";
import type { ReadyAccess } from "../../check-ready.ts";
import { commandError } from "../../command-end.ts";
import type { RealCluster } from "../../real-cluster.ts";
import { runCheck } from "../../run-check.ts";
import { runSetup } from "../../run-setup.ts";
import type { Run } from "../run.ts";
import { startLimitMs } from "./await-start.ts";
import type { PodLogs } from "./pod-logs.ts";
import { shellOf } from "./pod-shell.ts";

/** The commands of a system file, which run in the roles' containers. */
export type PodCommands = Required<Pick<RealCluster, "runCheck" | "runOrder">> & {
  readonly runReady: NonNullable<ReadyAccess["run"]>;
  readonly exec: Exec;
  setUp(clients: Readonly<Record<NodeName, Address>>): Promise<void>;
  describeStart(node: NodeName): NodeStart;
  readVersion(): Promise<Record<string, string>>;
};

export function createPodCommands(run: Run, logs: PodLogs): PodCommands {
  const { boot, plan, pods } = run;
  const { nodes } = pods;
  const [first = ""] = nodes;
  const shell = (node: NodeName) => shellOf(run, logs, node);
  const placeOf = (node: NodeName): NodePlace => ({ node, nodes, ip: pods.of(node)?.ip ?? "" });
  const setups = (): (readonly [NodeName, readonly SetupStep[]])[] =>
    [...plan.roles, { nodes, setup: plan.setup }].map(({ nodes: [node = ""], setup }) => [
      node,
      setup(placeOf(node)),
    ]);
  return {
    runCheck: (node, script, done) => runCheck(shell(node), script, boot.signal).then(done),
    runReady: (node, { script, withinMs }) => shell(node).run(script(placeOf(node)), { withinMs }),
    async runOrder(node, name) {
      const order = plan.orders?.[name];
      if (order === undefined) throw new RangeError(`unknown admin command ${name}`);
      const end = await shell(node).run(order.script(placeOf(node)));
      const error = commandError({ place: order.place, name, node }, end);
      if (error !== null) throw error;
    },
    async exec(node, argv, signal) {
      const end = await shell(node).run(argv, { signal });
      const error = commandError({ place: "exec", name: argv.join(" "), node }, end);
      if (error !== null) throw error;
      return end.said;
    },
    async setUp(clients) {
      const options = { ...boot, clients, startMs: startLimitMs(run), hasNodeEnded: () => false };
      for (const [node, steps] of setups()) await runSetup(shell(node), steps, options);
    },
    describeStart(node) {
      const steps = setups().flatMap(([owner, steps]) => (owner === node ? steps : []));
      return { node, address: placeOf(node).ip, setup: steps.map(({ script }) => script) };
    },
    async readVersion() {
      if (plan.version === null) return {};
      const { code, said } = await shell(first).run(plan.version);
      return { version: code === 0 ? said : `unknown (the version command failed: ${said})` };
    },
  };
}
