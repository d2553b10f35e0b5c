import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import type { Operations } from "../history/operations.ts";
import { toColumns } from "../history/operations-of.ts";
import type { SearchTuning } from "../linearizability/search/machines/create-machine.ts";
import { WingGongSearch } from "../linearizability/search/wing-gong-search.ts";

/** A search over these operations as one partition. */
export function searchOf(
  model: Model,
  given: readonly Operation[] | Operations,
  tuning?: SearchTuning,
): WingGongSearch {
  const operations =
    "count" in given ? given : toColumns(given.toSorted((a, b) => a.call - b.call));
  const search = new WingGongSearch(model, operations, tuning);
  search.load(Int32Array.from({ length: operations.count }, (_, row) => row));
  return search;
}
