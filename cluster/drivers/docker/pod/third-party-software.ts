import type { ContainerPlan } from "../../../interfaces/container.ts";
import type { BootOptions } from "../../../interfaces/control.ts";
import { imageFact, plannedImages, tagFact } from "../../../interfaces/utilities/planned-images.ts";
import { commandError, commandWithinMs } from "../../command-end.ts";
import { runSetup } from "../../run-setup.ts";
import type { Engine } from "../engine/engine.ts";
import { runScript } from "../engine/run-script.ts";
import type { SystemImages } from "../engine/system-image.ts";
import { describedNodes, imageOf } from "./described-nodes.ts";
import type { Holder } from "./pod.ts";
import { shellOf } from "./pod-shell.ts";
import type { PodSoftware } from "./pod-software.ts";

/** Unmodified third-party nodes, with their own image, user and file system, which survive kills. */
export function thirdPartySoftware(
  engine: Engine,
  boot: BootOptions & { readonly deployment: ContainerPlan },
  images: SystemImages,
): PodSoftware {
  const { nodes, deployment: containers } = boot;
  const { port, version, topology } = containers;
  const described = nodes
    .map((node) => imageOf(images, node))
    .map(({ name, id }) => `${name} ${id}`);
  const digests = [...images].map(([user, { digest }]) => [imageFact(user), digest]);
  // The user knows the nodes by their service names, not as n1, n2, ...
  const names = nodes.map((node) => `${node} is ${topology?.places[node]?.aliases[0] ?? node}`);
  const placeOf = ({ node, address: ip }: Holder) => ({ node, nodes, ip });
  const roleSetup = (pod: Holder) => containers.ofRole?.[pod.node]?.setup(placeOf(pod)) ?? [];
  return {
    port,
    code: null,
    logs: containers.logs,
    provenance: {
      system: [...new Set(described)].join(", "),
      ...Object.fromEntries([...digests, ...tagsOf(containers, images)]),
      ...(topology === undefined || topology.services ? {} : { nodes: names.join(", ") }),
    },
    ...describedNodes(engine, boot, images),
    async describeStart(pod) {
      const [{ node, address }, place] = [pod, placeOf(pod)];
      const { Entrypoint, Cmd } = (await pod.container.inspect()).Config;
      const words = [Entrypoint ?? [], Cmd ?? []].flat();
      const steps = [...roleSetup(pod), ...(node === nodes[0] ? containers.setup(place) : [])];
      const setup = steps.map(({ script }) => script);
      return { node, address, words, env: containers.containerOf(place).env, setup };
    },
    async runOrder(pod, name) {
      const order = containers.orders?.[name];
      if (order === undefined) throw new RangeError(`unknown admin command ${name}`);
      const script = order.script(placeOf(pod));
      const end = await runScript(pod.container, script, { withinMs: commandWithinMs });
      const error = commandError({ place: order.place, name, node: pod.node }, end);
      if (error !== null) throw error;
    },
    runReady: (pod, { script, withinMs }) =>
      runScript(pod.container, script(placeOf(pod)), { withinMs }),
    async settle(pods, options) {
      const [first] = pods;
      if (first === undefined) return {};
      for (const pod of pods)
        if (!(await runSetup(shellOf(pod), roleSetup(pod), options))) return {};
      const isDone = await runSetup(shellOf(first), containers.setup(placeOf(first)), options);
      // The health check reports how the node exited.
      if (!isDone) return {};
      const packages = await packageVersions(
        first.container,
        containers.ownImages?.[first.node] ?? containers.images,
      );
      if (version === null) return packages;
      const { code, said } = await runScript(first.container, version);
      const shown = code === 0 ? said : `unknown (the version command failed: ${said})`;
      return { version: shown, ...packages };
    },
  };
}

/** A repeated run finds its images by their ids, so their tags come from the plan. */
function tagsOf(plan: ContainerPlan, images: SystemImages): string[][] {
  return [...plannedImages(plan)].flatMap(([user, sources]) => {
    const names = sources.map((source) => ("name" in source ? source.name : undefined));
    const used = images.get(user)?.name;
    const tag = used?.includes("sha256:") ? names.at(-1) : names.find((name) => name === used);
    return tag === undefined ? [] : [[tagFact(user), tag]];
  });
}

/** Empty if the node runs another image than that of the Debian packages. */
async function packageVersions(
  container: Parameters<typeof runScript>[0],
  images: ContainerPlan["images"],
): Promise<Record<string, string>> {
  const names = images.flatMap((image) => ("packages" in image ? image.packages : []));
  if (names.length === 0) return {};
  const args = names.map((name) => name.replace(/[=/].*/, ""));
  const { code, said } = await runScript(container, 'dpkg-query --show -- "$@"', { args });
  return code === 0 ? { packages: said.replace(/[\t ]+/g, " ").replaceAll("\n", ", ") } : {};
}
