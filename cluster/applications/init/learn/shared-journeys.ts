import { readsAround } from "../openapi/reads-around.ts";
import { withNeeds } from "./bind-path.ts";
import { runSteps } from "./confirm.ts";
import { type Application, readAt } from "./find-reads.ts";
import { isOwn, journeyOf, type LearnedJourney, type Write } from "./learned-write.ts";

type SharedJourney = LearnedJourney & { readonly all: readonly Write[] };

/** For each outermost object, a journey with all writes to it and to its parts, which `explore` can then pair. `actions` have no other journey. */
export async function sharedJourneys(
  app: Application,
  actions: readonly Write[],
  taken: Set<string>,
): Promise<SharedJourney[]> {
  const { learned, resources, endpoints, query } = app;
  const journeys: SharedJourney[] = [];
  for (const root of learned.filter(({ needs }) => !needs.some((one) => isOwn(one.variable)))) {
    const family = [...learned, ...actions].filter(({ needs }) => needs.includes(root));
    const all = await findOrder(app, family, actions);
    const places = new Map(all.flatMap((one) => (one.verb === "new" ? [...one.places] : [])));
    const reads = resources.flatMap((described) => {
      const read = readAt(app, `${described.create.shape}/{}`) ?? described.read;
      const [resource, ids] = [{ ...described, read }, places.get(read.shape)];
      const object = ids && { resource, ids, parentIds: places.get(resource.create.shape) ?? ids };
      return object ? readsAround({ ...object, isNeeded: false }, endpoints, query) : [];
    });
    reads.push(...all.map(({ lookup }) => lookup));
    if (all.length > 0) journeys.push({ ...journeyOf(root, taken, { all, reads }), all });
  }
  return journeys;
}

/** A write such as `archive` may block another one. That one moves to the front, and is left out if it fails again. */
async function findOrder(
  { client }: Application,
  writes: readonly Write[],
  actions: readonly Write[],
): Promise<Write[]> {
  const rankOf = ({ verb }: Write) => Number(verb === "delete") - Number(verb === "new");
  // The parts come before their parent, which may get another name or vanish.
  let order = writes.toSorted((a, b) => rankOf(a) - rankOf(b) || b.needs.length - a.needs.length);
  // At the front, a deletion would block all others.
  const fixed = new Set(writes.filter(({ verb }) => verb === "delete"));
  while (order.length > 1 || order.some((one) => actions.includes(one))) {
    const steps = withNeeds(order);
    const { values } = await runSteps(client, steps);
    const failed = steps.find(({ variable }) => !(variable in values));
    if (!failed) return steps;
    order = fixed.has(failed)
      ? order.filter((one) => !withNeeds([one]).includes(failed))
      : [...new Set([failed, ...order])];
    fixed.add(failed);
  }
  return [];
}
