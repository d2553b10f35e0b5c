import type { Path } from "../yaml/diagnostic.ts";
import { listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";

export type WrittenOperation = { readonly operation: Mapping; readonly path: Path };

/** Every operation of an unvalidated workload, including those of its groups, phases and journeys. */
export function operationsIn(written: unknown): WrittenOperation[] {
  const workload = mappingIn(written);
  const inside = (owner: unknown, ...path: Path): WrittenOperation[] =>
    listed(owner, path, "operations").flatMap((one) => [
      one,
      ...listed(one.operation, one.path, "then"),
    ]);
  const nested = ["groups", "phases"].flatMap((list) =>
    listIn(workload[list]).flatMap((owner, at) => inside(owner, list, at)),
  );
  return [...inside(workload), ...nested];
}

function listed(owner: unknown, path: Path, list: string): WrittenOperation[] {
  return listIn(mappingIn(owner)[list]).map((operation, at) => ({
    operation: mappingIn(operation),
    path: [...path, list, at],
  }));
}
