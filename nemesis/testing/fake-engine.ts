import type { Control, Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { NodeSettings } from "../../cluster/interfaces/node-settings.ts";
import { initialVersion } from "../../cluster/interfaces/versions.ts";

type Resources = {
  readonly limitCpu: NodeSettings["throttle-cpu"]["set"];
  readonly limitMemory: NodeSettings["limit-memory"]["set"];
  readonly probe: NodeSettings["throttle-cpu"]["probe"];
};

const machineBytes = 2 ** 33;
const usedBytes = 2 ** 27;

const plainNode = {
  cpus: null as number | null,
  throttledPeriods: 0,
  limitBytes: machineBytes,
  oomKills: 0,
  version: initialVersion,
};

/** The resource limits and versions of a fake cluster. A memory limit below the node's use kills it. */
export function createFakeEngine(
  call: (text: string, done: Done, effect: () => void) => void,
  processOf: (node: NodeName) => { isDown: boolean },
  crash: (node: NodeName) => void,
): { readonly control: Pick<Control, "settings" | "versions" | "io">; isWhole(): boolean } {
  const nodes = new Map<NodeName, typeof plainNode>();
  const nodeOf = (name: NodeName): typeof plainNode => {
    const node = nodes.get(name) ?? { ...plainNode };
    nodes.set(name, node);
    return node;
  };
  const resources: Resources = {
    limitCpu: (name, cpus, done) =>
      call(`limitCpu ${name}`, done, () => {
        nodeOf(name).cpus = cpus;
        if (cpus !== null) nodeOf(name).throttledPeriods += 10;
      }),
    limitMemory: (name, limit, done) =>
      call(`limitMemory ${name}`, done, () => {
        const node = nodeOf(name);
        if (limit === null) node.limitBytes = machineBytes;
        else node.limitBytes = "bytes" in limit ? limit.bytes : (usedBytes * limit.permille) / 1000;
        if (node.limitBytes >= usedBytes) return;
        node.oomKills += 1;
        processOf(name).isDown = true;
      }),
    probe(name, done) {
      const { version: _, ...state } = nodeOf(name);
      done(null, { ...state, usedBytes, limitHits: 0, isRunning: !processOf(name).isDown });
    },
  };
  const versions: Control["versions"] = {
    restartMs: 2000,
    select: (name, version, done) =>
      call(`select ${name} ${version}`, done, () => Object.assign(nodeOf(name), { version })),
    probe(name, done) {
      const { version } = nodeOf(name);
      const isRunning = !processOf(name).isDown;
      done(null, { version, isRunning, hasCrashed: false, image: version, configuration: "c" });
    },
  };
  const traced = new Set<NodeName>();
  const io: Control["io"] = {
    trace: (name, _point, done) => call(`trace ${name}`, done, () => traced.add(name)),
    crash: (name, _withinMs, done) =>
      call(
        `crash ${name}`,
        (error) => done(error, !error),
        () => crash(name),
      ),
    untrace: (name, done) => call(`untrace ${name}`, done, () => traced.delete(name)),
    probe: (name, done) => done(null, { isTracing: traced.has(name), counts: {} }),
  };
  return {
    control: {
      settings: {
        "throttle-cpu": { set: resources.limitCpu, probe: resources.probe },
        "limit-memory": { set: resources.limitMemory, probe: resources.probe },
      },
      versions,
      io,
    },
    isWhole: () =>
      traced.size === 0 &&
      [...nodes.values()].every(
        ({ cpus, limitBytes, version }) =>
          cpus === null && limitBytes === machineBytes && version === initialVersion,
      ),
  };
}
