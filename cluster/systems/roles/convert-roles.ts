import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import type { ContainerPlan, LocalPlace, NodePlace } from "../../interfaces/container.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { Compose } from "../compose/read-compose.ts";
import { type Context, Converter } from "../converter.ts";
import { convertReady } from "../ready.ts";
import type { SystemConfig } from "../system-config.ts";
import type { SystemFile } from "../system-file.ts";
import { byNode, type RoleFile, roleFiles } from "./role-files.ts";

/** Converts each role as a file of its own. `whole` is the result for the top-level keys. */
export function convertRoles(
  written: SystemConfig,
  whole: Pick<SystemFile, "tls" | "connection" | "leader"> & { readonly deployment: ContainerPlan },
  compose: Compose | null,
  outer: Context,
): Pick<SystemFile, "ready" | "leaders"> & { readonly deployment: ContainerPlan } {
  const roles = roleFiles(written).map((role) => {
    const context: Context = {
      ...outer,
      folderOf: (path: Path) => outer.folderOf(role.pathOf(path)),
      placeOf: (path) => outer.placeOf(role.pathOf(path)),
      report: (finding) => outer.report({ ...finding, path: role.pathOf(finding.path) }),
    };
    const compile = new Converter(context);
    return { ...role, context, compile, plan: compile.containers(role.merged, compose) };
  });
  for (const [name, { image }] of Object.entries(written.versions ?? {})) {
    if (image === undefined || whole.deployment.ownImages === undefined) continue;
    const message = `versions.${name}.image: applies to all nodes, but the roles' services have different images. Remove this key`;
    outer.report({ path: ["versions", name, "image"], message, at: "key" });
  }
  // In an application, `image` replaces only the image of the entry.
  const ownImages = written.application && compose?.run.ownImages;
  const deployment = combinePlans({ ...whole.deployment, ...(ownImages && { ownImages }) }, roles);
  const probes = byNode(roles, ({ merged, context, compile }) =>
    convertReady(merged, {
      ...context,
      deployment,
      tls: whole.tls,
      connection: whole.connection,
      compile,
    }),
  );
  // The driver adds the health checks of an application's services, and the readiness of pods.
  const checkedBy = written.kubernetes ? "kubernetes" : written.application && "compose";
  const hasProbe = checkedBy || Object.values(probes).some((probe) => probe !== null);
  const place = outer.placeOf([checkedBy ?? "roles"]);
  return {
    deployment,
    ready: hasProbe ? { kind: "by-node", place, probes } : null,
    leaders: byNode(roles, ({ name, own: { leader }, merged, compile }) => {
      if (leader === false || merged.port === 0) return false;
      if ((leader ?? written.leader)?.label)
        return { isLabel: true as const, ...(leader && { group: name }) };
      return leader === undefined ? whole.leader : { ...compile.leader(leader), group: name };
    }),
  };
}

/** A plan that passes each question about a node to the plan of its role. */
function combinePlans(
  whole: ContainerPlan,
  roles: readonly (RoleFile & { readonly plan: ContainerPlan })[],
): ContainerPlan {
  const plans = byNode(roles, ({ plan }) => plan);
  const planOf = ({ node }: Pick<NodePlace, "node">): ContainerPlan => plans[node] ?? whole;
  const withImage = roles.filter(({ own }) => own.image !== undefined);
  const { images, localOf } = planOf({ node: "n1" });
  return {
    ...whole,
    // An image that no role uses is not built.
    images: withImage.length === roles.length ? images : whole.images,
    ownImages: { ...whole.ownImages, ...byNode(withImage, ({ plan }) => plan.images) },
    ofRole: byNode(roles, ({ plan, nodes }) => ({
      ...plan,
      setup: (place: NodePlace) => (place.node === nodes[0] ? plan.setup(place) : []),
    })),
    containerOf: (place) => planOf(place).containerOf(place),
    orders: mapValues(whole.orders ?? {}, (order, name) => ({
      ...order,
      script: (place: NodePlace) => (planOf(place).orders?.[name] ?? order).script(place),
    })),
    ...(whole.versions && {
      versions: mapValues(whole.versions, (version, name) => ({
        ...version,
        containerOf: (place: NodePlace) =>
          (planOf(place).versions?.[name] ?? version).containerOf(place),
      })),
    }),
    ...(localOf && { localOf: (place: LocalPlace) => (planOf(place).localOf ?? localOf)(place) }),
  };
}
