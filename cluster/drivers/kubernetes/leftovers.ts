import type { Leftover } from "../leftover.ts";
import { bootLabel, parseOwner, runLabel } from "../run-labels.ts";
import { currentOwner, judgeOwner, processStartTime } from "../run-owner.ts";
import { openKubectl } from "./api/kubectl.ts";
import type { Stored } from "./api/objects.ts";
import {
  customKindsAnnotation,
  keptAnnotation,
  namespaceName,
  removeNamespace,
} from "./run-namespace.ts";

/** The namespaces that have both our label and our name, by boot. */
export async function findLeftovers(context: string): Promise<Leftover[]> {
  const list = ["get", `--raw=/api/v1/namespaces?labelSelector=${bootLabel}`];
  const { items } = await openKubectl(context, "default").json<{ items: Stored[] }>(list);
  const byBoot = new Map<string, Stored["metadata"][]>();
  for (const { metadata } of items) {
    const boot = metadata.labels?.[bootLabel] ?? "";
    const isOurs = [namespaceName(boot, "system"), namespaceName(boot, "agents")].includes(
      metadata.name,
    );
    if (isOurs && metadata.deletionTimestamp === undefined)
      byBoot.set(boot, [...(byBoot.get(boot) ?? []), metadata]);
  }
  return [...byBoot.values()].map((namespaces) => {
    const marks = Object.assign({}, ...namespaces.map(({ annotations }) => annotations));
    const owner = parseOwner(marks);
    return {
      run: marks[runLabel] ?? "",
      state: keptAnnotation in marks ? "kept" : judgeOwner(owner, currentOwner(), processStartTime),
      pid: owner.pid,
      async remove() {
        const removals = namespaces.map(({ name, uid, annotations }) =>
          removeNamespace({
            kubectl: openKubectl(context, name),
            uid,
            customKinds: annotations?.[customKindsAnnotation]?.split(","),
          }),
        );
        return (await Promise.allSettled(removals)).flatMap((end) =>
          end.status === "rejected" ? [end.reason] : [],
        );
      },
    };
  });
}
