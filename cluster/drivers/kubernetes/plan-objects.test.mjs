import t from "tap";
import { hasLabels } from "../../interfaces/kubernetes.ts";
import { moveNamespace } from "../../interfaces/manifests/move-namespace.ts";
import { allowingPolicies } from "./links/network-policies.ts";
import { planObjects } from "./plan-objects.ts";

const kinds = `services v1 true Service
namespaces v1 false Namespace
networkpolicies networking.k8s.io/v1 true NetworkPolicy`;
const kubectl = {
  namespace: "own",
  attempt: async () => ({ stdout: kinds }),
  run: async () => "v1\nautoscaling/v1",
  json: async () => ({ gitVersion: "v1.31.2" }),
};
const objectOf = (kind, namespace, fields) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "shop", namespace },
  ...fields,
});
const policyOf = (spec, namespace) =>
  objectOf("NetworkPolicy", namespace, { apiVersion: "networking.k8s.io/v1", spec });
const placed = (objects) => objects.map((object) => ({ object, place: "a.yaml:1" }));
const plan = (render, ...allow) =>
  planObjects(kubectl, { render, standIns: {} }, { allow, image: "node" });

t.test("a chart learns the cluster's version and kinds", async (t) => {
  await plan((_, { version, apiVersions }) => {
    t.same([version, ...apiVersions.slice(1, 3)], ["v1.31.2", "autoscaling/v1", "v1/Service"]);
    return [];
  });
});

t.test("objects move only if they name one namespace, and may not stay there", async (t) => {
  const render = () => placed([objectOf("Namespace"), policyOf({}, "shop")]);
  const names = ({ all }) =>
    all.slice(3).map(({ metadata }) => metadata.namespace ?? metadata.name);

  t.same(names(await plan(render)), ["own", "whitewater-1"]);
  t.same(names(await plan(render, "other-namespaces", "cluster-objects")), ["shop", "shop"]);
  for (const named of [["a", "b"], ["a", "own"], ["kube-system"]])
    await t.rejects(
      plan(() => placed(named.map((one) => objectOf("Service", one)))),
      /other-namespaces/,
    );
});

t.test("references move too, and the doubtful ones are named", async (t) => {
  const fields = (ns) => ({
    data: { url: btoa(`postgres://shop:pw@db.${ns}.svc/shop`) },
    subjects: [{ name: "shop", namespace: ns }, { name: `system:serviceaccounts:${ns}` }],
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": ns, name: "shop" } },
    spec: { image: "shop/api" },
    args: [`--namespace=${ns}`, `shop-0.shop.${ns}:80`, "db.shop-2.svc", "www.shop.com"],
    env: [
      { name: "POD_NAMESPACE", value: ns },
      { name: "DATABASE", value: "shop" },
      { name: "CACHE", value: "cache.shop:6379" },
    ],
  });
  const objects = (ns) => placed([objectOf("Service", ns), objectOf("Secret", ns, fields(ns))]);
  const { manifests, unmoved } = moveNamespace(objects("shop"), "own");

  t.same(manifests, objects("own"));
  t.same(unmoved, [
    "namespaceSelector.matchLabels.name of the Secret shop (a.yaml:1)",
    "env.CACHE.value of the Secret shop (a.yaml:1)",
  ]);
});

t.test("the API server keeps its name when objects leave `default`", async (t) => {
  const api = ["https://kubernetes.default.svc", "kubernetes.default:443"];
  const objects = (ns) =>
    placed([objectOf("Pod", ns, { args: [...api, `my-kubernetes.${ns}.svc`] })]);
  const { manifests, unmoved } = moveNamespace(objects("default"), "own");

  t.same([manifests, unmoved], [objects("own"), []]);
});

t.test("a namespace that no workload names is foreign, so its policy rules stay", async (t) => {
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": "monitoring" } };
  const objects = placed([
    objectOf("Deployment"),
    objectOf("ConfigMap", "monitoring"),
    policyOf({ ingress: [{ from: [{ namespaceSelector }] }] }),
  ]);

  t.same(moveNamespace(objects, "own").manifests, objects);
});

const pods = {
  db: { app: "db" },
  api: { app: "api" },
  relay: { "whitewater.part": "relay" },
  pay: { "whitewater.stand-in": "pay" },
};

/** The rules of Kubernetes, for the fields that these policies use. A pod of another namespace is not in `pods`. */
function passes(policies, flow) {
  const [from, to, protocol, port] = flow.split(" ");
  const selects = ({ podSelector: { matchLabels = {}, matchExpressions = [] } }, pod) =>
    pod in pods &&
    hasLabels(pods[pod], matchLabels) &&
    matchExpressions.every(({ key }) => key in pods[pod]);
  const admits = (type, own, side, peer) => {
    const isolating = policies.filter(
      ({ spec }) =>
        selects(spec, own) &&
        (spec.policyTypes ?? ["Ingress", spec.egress?.[0] && "Egress"]).includes(type),
    );
    const matches = (rule) =>
      (rule[side]?.some((one) => selects(one, peer)) ?? true) &&
      rule.ports.some((one) => one.protocol === protocol && String(one.port ?? port) === port);
    return !isolating[0] || isolating.some(({ spec }) => spec[type.toLowerCase()]?.some(matches));
  };
  return admits("Egress", from, "to", to) && admits("Ingress", to, "from", from);
}

t.test("the added policies pass Whitewater's traffic, and change no other", async (t) => {
  const ends = [...Object.keys(pods), "foreign"];
  const ports = ["TCP 80", "TCP 5432", "TCP 61702", "TCP 61703", "UDP 61702", "UDP 53"];
  const flows = ends.flatMap((a) => ends.flatMap((b) => ports.map((port) => `${a} ${b} ${port}`)));
  const rules = [{ ports: [{ protocol: "TCP", port: 5432 }] }];
  for (const spec of [
    { podSelector: {}, policyTypes: ["Ingress", "Egress"] },
    { podSelector: { matchLabels: pods.db }, ingress: rules, egress: [] },
    { podSelector: { matchLabels: pods.api }, egress: rules },
    { podSelector: {}, egress: rules },
    { podSelector: {}, egress: [{ ports: [{ protocol: "TCP", port: 53 }] }] },
    {
      podSelector: { matchExpressions: [{ key: "app", operator: "Exists" }] },
      policyTypes: ["Egress"],
    },
  ])
    for (const usesAgents of [true, false]) {
      const given = [policyOf(spec)];
      const all = [
        ...given,
        ...allowingPolicies(given, { usesAgents, standIns: { pay: { port: 80 } } }),
      ];
      const isOwn = (flow) =>
        !flow.includes("foreign") &&
        (/^relay .* TCP/.test(flow) ||
          (spec.egress === rules && /pay TCP 80/.test(flow)) ||
          (usesAgents && /UDP 61702|relay TCP 61703/.test(flow)));

      t.same(
        flows.filter((flow) => passes(all, flow) !== (isOwn(flow) || passes(given, flow))),
        [],
      );
    }
});
