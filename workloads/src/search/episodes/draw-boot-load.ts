// Varies the load between the boots of a search. A boot is one start of a real cluster with fresh data.
import { checkers } from "porcupine-ts";
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { isRead, type OperationSpec } from "../../operation-spec.ts";
import { listIn, type Mapping, mappingIn, withoutKeys } from "../../yaml/yaml-source.ts";

const usualClients = 10;
/** Each node keeps an ordinary client, so only these can be patient, which means that they wait out a fault. */
const extraClientsMin = 3;
/** The weight of the favoured operations, in multiples of their usual weight. */
const favour = 3;
/** Operations per second. A light load leaves the machine room for more clusters, and a heavy one fills logs and batches. */
const rates = [100, 100, 100, 500];

/**
 * The default workload of a store, with the clients and operations of one boot. Few clients leave a bad state alone, and many fill
 * batches and queues. Long transactions form long cycles, and short ones commit more often.
 */
export function drawBootLoad(workload: Mapping, shape: Shape, given: Mapping, rng: Rng): Mapping {
  const measuresLoad = listIn(given["check"]).some(
    (one) => checkers[String(mappingIn(one)["checker"])]?.needsWholeLoad,
  );
  // The default clients suit only the system's own model and checks.
  if (measuresLoad || "model" in given)
    return withoutKeys(workload, ["patientClients", "heldLocks", "readers", "pauses"]);
  // Without a warm-up, nothing would notice that the system cannot sustain a heavier load.
  if (shape.application || !workload["model"] || !workload["fitRate"]) return workload;
  const nodes = (shape.entry ?? shape.nodes).length;
  const few = nodes + extraClientsMin;
  const usual = Math.max(usualClients, few);
  const clients = rng.pick([few, usual, usual, 2 * usual]);
  const length = rng.pick(["usual", "usual", "1..2", "4..8"]);
  const shares = rng.pick(["usual", "usual", "read", "write"] as const);
  const operations = (listIn(workload["operations"]) as readonly OperationSpec[])
    .map((one) => (one.f === "txn" && length !== "usual" ? { ...one, length } : one))
    .flatMap((one) => (shares === "usual" ? one : favouring(shares, one)));
  const own = {
    ...(!("clientsMax" in given) && { clients }),
    ...("pauses" in workload && rng.fork("pauses").chance(1, 3) && { pauses: "100%" }),
  };
  if ("rate" in workload || "rate" in given) return { ...workload, ...own, operations };
  // As without a rate, a slow system gets no more clients.
  const clientsMax = given["clients"] ?? clients;
  return { ...workload, ...own, clientsMax, rate: `${rng.pick(rates)}/s`, operations };
}

function favouring(shape: "read" | "write", operation: OperationSpec): OperationSpec[] {
  const { f, weight } = operation;
  // A transaction of the default load both reads and writes.
  if (f === "txn") return [operation, { ...operation, shape }];
  const isFavoured = isRead(operation) === (shape === "read");
  return [isFavoured ? { ...operation, weight: favour * weight } : operation];
}
