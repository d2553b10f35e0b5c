import { isDeepStrictEqual } from "node:util";
import {
  type KubernetesObject,
  type Labels,
  standInLabels,
} from "../../../interfaces/kubernetes.ts";
import { agentPort } from "../../agent/agent-protocol.ts";
import { mirrorPort, relayLabels } from "../relay/relay-objects.ts";

type Policy = {
  readonly podSelector?: { readonly matchLabels?: Labels };
  readonly policyTypes?: readonly string[];
  readonly egress?: readonly {
    readonly ports?: readonly { port?: unknown; protocol?: string }[];
  }[];
};

/** Traffic between the pods of the namespace that have these labels. Without `port`, it may use any port. */
type Flow = {
  readonly from: Labels;
  readonly to: Labels;
  readonly port?: number;
  readonly protocol: string;
  /** The application sends it, and not Whitewater. */
  readonly isCall?: boolean;
};

type Traffic = {
  readonly usesAgents: boolean;
  readonly standIns: Readonly<Record<string, { readonly port: number }>>;
};

const apiVersion = "networking.k8s.io/v1";
const ofAgents: readonly Flow[] = [
  { from: {}, to: {}, protocol: "UDP", port: agentPort },
  { from: {}, to: relayLabels, protocol: "TCP", port: mirrorPort },
];

/**
 * The policies that let Whitewater's own traffic pass those among `objects`. A policy also isolates the pods that it selects.
 * Each therefore selects only pods of one of the user's policies, and only in a direction of that policy.
 */
export function allowingPolicies(
  objects: readonly KubernetesObject[],
  { usesAgents, standIns }: Traffic,
): KubernetesObject[] {
  const flows: Flow[] = [
    { from: relayLabels, to: {}, protocol: "TCP" },
    ...(usesAgents ? ofAgents : []),
    ...Object.entries(standIns).map(([name, { port }]) => ({
      from: {},
      to: standInLabels(name),
      protocol: "TCP",
      port,
      isCall: true,
    })),
  ];
  return objects
    .filter((one) => one.apiVersion === apiVersion && one.kind === "NetworkPolicy")
    .flatMap(({ spec }) => flows.flatMap((flow) => specsFor(flow, spec ?? {})))
    .map((spec, at) => ({
      apiVersion,
      kind: "NetworkPolicy",
      metadata: { name: `whitewater-${at + 1}` },
      spec,
    }));
}

function specsFor(
  { from, to, isCall, ...port }: Flow,
  { podSelector, policyTypes, egress }: Policy,
): object[] {
  const implied = egress?.length ? ["Ingress", "Egress"] : ["Ingress"];
  return (policyTypes?.length ? policyTypes : implied).flatMap((type) => {
    if (isCall && type === "Egress" && !allowsCalls(egress)) return [];
    const [own, side, peer] = type === "Ingress" ? [to, "from", from] : [from, "to", to];
    const matchLabels = { ...own, ...podSelector?.matchLabels };
    // Whitewater's pods have only one label each.
    if (Object.keys(own).length > 0 && !isDeepStrictEqual(matchLabels, own)) return [];
    return {
      podSelector: { ...podSelector, matchLabels },
      policyTypes: [type],
      [type.toLowerCase()]: [{ [side]: [{ podSelector: { matchLabels: peer } }], ports: [port] }],
    };
  });
}

/** A stand-in has neither the address nor the port of the real service, so any rule for TCP other than DNS may be meant for it. */
function allowsCalls(egress: Policy["egress"]): boolean {
  const ports = egress?.flatMap((rule) => (rule.ports?.length ? rule.ports : [{}])) ?? [];
  return ports.some(({ port, protocol }) => (protocol ?? "TCP") === "TCP" && port !== 53);
}
