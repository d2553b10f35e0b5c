import type { Control, Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";

/** The lookups and addresses of a fake cluster. */
export function createFakeNames(call: (text: string, done: Done, effect: () => void) => void): {
  readonly control: Required<Pick<Control, "settings" | "addresses">>;
  isWhole(): boolean;
} {
  const failures = new Map<NodeName, string>();
  const moves = new Map<NodeName, number>();
  let failed = 0;
  return {
    isWhole: () => failures.size === 0,
    control: {
      settings: {
        dns: {
          set: (node, failure, done) =>
            call(`failLookups ${node}`, done, () =>
              failure === null ? failures.delete(node) : failures.set(node, failure),
            ),
          probe(node, done) {
            const isSet = failures.has(node);
            if (isSet) failed += 1;
            done(null, { result: failures.get(node) ?? "resolved", isSet, failed });
          },
        },
      },
      addresses: {
        move: (node, done) =>
          call(`move ${node}`, done, () => moves.set(node, (moves.get(node) ?? 0) + 1)),
        probe(node, done) {
          const own = `${node}.${moves.get(node) ?? 0}`;
          done(null, { own, resolved: own });
        },
      },
    },
  };
}
