import { type AssertionCollector, assertionVariable } from "../../../interfaces/assertions.ts";
import type { NodeContainer } from "../../../interfaces/container.ts";
import type { BootOptions } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import {
  type AssertionOutput,
  createCollector,
  openLocalOutput,
} from "../../assertions/collector.ts";
import type { CollectorCommand } from "../../assertions/collector-main.ts";
import type { RecordsBySource } from "../../assertions/output-folder.ts";
import { bundleModule } from "../../bundle-program.ts";
import type { Creation } from "../../real-cluster.ts";
import type { Engine } from "../engine/engine.ts";
import { rpcOverStream } from "./agent-client.ts";
import { mountsOf } from "./create-described.ts";
import { allStreams, attachedProgram, confined, type PodPlan, volumeOf } from "./pod.ts";

const folder = "/whitewater-assertions";
/** It is separate from the data directory, so no disk fault reaches it. No Compose volume has a space in its name. */
const disks = { [folder]: { name: "assertion output", isEmpty: true } };
const finishWithinMs = scaled(120_000);

function envOf(name: string): Readonly<Record<string, string>> {
  return { [assertionVariable]: `${folder}/${name}.jsonl` };
}

/** Gives a container the volume and the variable, if the run collects assertions. */
export function withAssertions(
  plan: PodPlan,
  name: string,
  described: NodeContainer,
): NodeContainer {
  if (plan.hasAssertions !== true) return described;
  const env = { ...described.env, ...envOf(name) };
  return { ...described, env, disks: { ...described.disks, ...disks } };
}

/** Starts the container that reads the volume. Null if the run collects no assertions. */
export async function startCollector(
  engine: Engine,
  plan: PodPlan,
  boot: BootOptions,
  { detachers }: Creation,
): Promise<(AssertionCollector & Pick<AssertionOutput, "sweep">) | null> {
  if (plan.hasAssertions !== true) return null;
  const container = await engine.createContainer({
    name: volumeOf(plan, "assertions"),
    Image: plan.image,
    Labels: plan.labels,
    User: "0:0",
    ...attachedProgram((await bundleModule("./assertions/collector-main")).code),
    HostConfig: {
      ...confined,
      // To read the files of any user, whatever their mode.
      CapAdd: ["DAC_OVERRIDE"],
      LogConfig: { Type: "none", Config: {} },
      NetworkMode: "none",
      Mounts: mountsOf({ disks }, plan),
    },
  });
  const { ask, close } = rpcOverStream<CollectorCommand>(
    engine,
    await container.attach(allStreams),
    (what) => new ClusterError("E_AGENT", `the assertion collector ${what}`),
  );
  detachers.push(close);
  await container.start();
  await ask({ kind: "open", folder });
  const nodes: AssertionOutput = {
    envOf,
    sweep: async () => void (await ask({ kind: "sweep" }).catch(() => {})),
    async finish() {
      const thereNs = (await ask({ kind: "sweep" }, finishWithinMs)) as number;
      const offsetNs = Number(process.hrtime.bigint()) - thereNs;
      const records = (await ask({ kind: "finish" }, finishWithinMs)) as RecordsBySource;
      return { records, offsetNs };
    },
  };
  const isInContainer = Boolean(containersOf(boot)?.client);
  const clients = isInContainer ? nodes : await openLocalOutput(boot.run, detachers);
  return { ...createCollector({ nodes, clients }, boot.originNs), sweep: nodes.sweep };
}
