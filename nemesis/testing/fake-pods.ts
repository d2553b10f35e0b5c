import type { Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { PodControl } from "../../cluster/interfaces/pods.ts";

/** The pods of a fake cluster. The process of a new pod is down until it is started. */
export function createFakePods(
  call: (text: string, done: Done, effect: () => void) => void,
  processOf: (node: NodeName) => { isDown: boolean },
): PodControl & Required<Pick<PodControl, "api">> & { isWhole(): boolean } {
  const removals = new Map<NodeName, number>();
  const cut = new Set<NodeName>();
  return {
    delayMaxMs: 0,
    describe: (name) => ({
      name,
      uid: `${name}-${removals.get(name) ?? 0}`,
      isReady: !processOf(name).isDown,
      volatileData: null,
      isManaged: true,
      isDelayed: false,
    }),
    remove: (name, how, done) =>
      call(
        `${how} ${name}`,
        (error) => done(error, null),
        () => {
          removals.set(name, (removals.get(name) ?? 0) + 1);
          processOf(name).isDown = true;
        },
      ),
    api: {
      setCut: (name, isCut, done) =>
        call(`setCut ${name}`, done, () => cut[isCut ? "add" : "delete"](name)),
      probe: (name, done) => done(null, !cut.has(name)),
    },
    isWhole: () => cut.size === 0,
  };
}
