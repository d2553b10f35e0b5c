import { nodesMax } from "../../workloads/src/reader/registries.ts";
import { applicationOperationMs } from "../../workloads/src/situations/of-applications.ts";
import { customModel } from "../../workloads/src/workload-model.ts";
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import { withCommands } from "../applications/files/command-steps.ts";
import { convertCustomOperations } from "../applications/files/eventually.ts";
import { convertExplorable } from "../applications/files/explorable.ts";
import { convertLocal } from "../applications/files/local/convert-local.ts";
import type { Local } from "../applications/files/local/read-local.ts";
import { convertStandIns } from "../applications/files/stand-ins/convert-stand-ins.ts";
import { convertSuite } from "../applications/files/suite/suite-key.ts";
import { recoveryDefaultMs } from "../interfaces/timeouts.ts";
import { nodeNames } from "../interfaces/topology.ts";
import { convertCommandChecks } from "./command-checks.ts";
import type { Compose } from "./compose/read-compose.ts";
import { type Context, Converter } from "./converter.ts";
import { builtInModels } from "./custom-operations.ts";
import { parseGuarantees } from "./guarantees.ts";
import { convertKubernetes } from "./kubernetes/convert-kubernetes.ts";
import type { Kubernetes } from "./kubernetes/read-kubernetes.ts";
import { withSenders } from "./named-users.ts";
import { convertReady } from "./ready.ts";
import { convertRoles } from "./roles/convert-roles.ts";
import { convertTopology } from "./roles/convert-topology.ts";
import { roleFiles } from "./roles/role-files.ts";
import { runningPlaces } from "./running-nodes.ts";
import { convertConnection } from "./statements/connection.ts";
import { statesIn } from "./states.ts";
import type { SystemConfig } from "./system-config.ts";
import type { SystemFile, SystemInputs } from "./system-file.ts";
import { declaredNames, responseFields } from "./template-names.ts";
import { allowForCaches, parseTimeouts, podsStartMs } from "./timeouts.ts";
import { convertLogin } from "./users.ts";

type Sources = {
  readonly compose: Compose | null;
  readonly kubernetes?: Kubernetes | undefined;
  readonly local?: Local | undefined;
};

/** The result is usable only if `report` received no mistake. `compose` is null if the system file defines what the nodes run. */
export function convertSystem(
  written: SystemConfig,
  file: string,
  { compose, kubernetes, local, ...given }: Omit<Context, "topology"> & Sources,
): Omit<SystemFile, keyof SystemInputs | "checks"> {
  const shape = convertTopology(written);
  const namesAt = (path: Path) => declaredNames(written, path);
  const protocol = written.connection?.protocol;
  const context = { ...given, namesAt, protocol, topology: shape.topology(nodeNames(nodesMax)) };
  const convert = new Converter(context);
  const { fail = [], tryNextNode = [], errorIf, leader } = written;
  const places = runningPlaces(written);
  const [model = customModel, ...otherModels] = builtInModels(written);
  // The top-level `setup` runs in the first node, so its `address` has that node's port.
  const { port } = roleFiles(written)[0]?.merged ?? written;
  const hasOpenNetwork = written.network === "open";
  const deployment =
    places === null
      ? { ...convert.containers({ ...written, port }, compose), hasOpenNetwork }
      : convert.running(places, written);
  const tls = convert.tls(written, compose);
  const effectRoutes = convertStandIns(written, context);
  const patterns = {
    fail: convert.patterns(fail, "fail"),
    tryNextNode: convert.patterns(tryNextNode, "tryNextNode"),
  };
  const connection = convertConnection(written, convert, Object.values(patterns).flat());
  const system = {
    name: written.system,
    summary: written.summary ?? "",
    file,
    ...shape,
    deployment,
    model,
    models: [model, ...otherModels],
    customOperations: convertCustomOperations(written, context),
    explorable: { ...convertExplorable(written, context), effectRoutes },
    commandChecks: convertCommandChecks(written, context),
    effectRoutes: effectRoutes.filter((one) => one.isAtMostOnce || one.declaredBy.size > 0),
    ...parseGuarantees(written),
    rate: written.rate,
    states: statesIn(written),
    timeouts: {
      ...(written.application && {
        recoveryMs: recoveryDefaultMs,
        operationMs: applicationOperationMs,
      }),
      ...parseTimeouts(written.timeouts, kubernetes ? { healthyWithinMs: podsStartMs } : compose),
      ...allowForCaches(written),
    },
    ready: convertReady(written, { ...context, deployment, tls, connection, compile: convert }),
    client: withCommands(withSenders(convert.client(written), written), written, context),
    tls,
    connection,
    ...patterns,
    errorIf: errorIf ? convert.text(errorIf.trim(), responseFields, ["errorIf"]) : null,
    leader: leader === undefined || leader.label ? null : convert.leader(leader),
    logIn: convertLogin(written, context),
    ...convertSuite(written, context),
  };
  if (written.roles === undefined || deployment.kind === "external") return system;
  const roles = convertRoles(written, { ...system, deployment }, compose, context);
  const pods = kubernetes && convertKubernetes(written, kubernetes, roles.deployment, context);
  const processes = local && convertLocal(local, written, compose && roles.deployment, context);
  return { ...system, ...roles, deployment: pods ?? processes ?? roles.deployment };
}
