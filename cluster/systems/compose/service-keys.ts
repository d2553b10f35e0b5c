import {
  boolean,
  type KeySchemas,
  listOf,
  mapping,
  type Schema,
} from "../../../workloads/src/yaml/schema.ts";

const text: Schema = { title: "a text", type: "string" };
const scalar: Schema = { title: "a string or number", type: ["string", "number", "boolean"] };
const command: Schema = {
  title: "a command, as a string or a list of arguments",
  anyOf: [{ type: ["string", "null"] }, { type: "array", items: scalar }],
};
const names: Schema = listOf("a list of strings", text);
const pairs: Schema = {
  title: "a mapping, or a list of NAME=VALUE",
  anyOf: [
    { type: "object", additionalProperties: { type: ["string", "number", "boolean", "null"] } },
    { type: "array", items: text },
  ],
};
const anything: Schema = {};
const named: Schema = {
  title: "a list of names, or a mapping",
  anyOf: [names, { type: "object" }],
};
const textOrMappingWith = (key: string): Schema => ({
  anyOf: [text, { type: "object", required: [key] }],
});
const granted: Schema = {
  title: "a list of names, or of mappings with source and target",
  type: "array",
  items: textOrMappingWith("source"),
};

/** The supported service keys. */
const obeyed: KeySchemas = {
  image: text,
  build: { title: "a folder, or a mapping with context", anyOf: [text, { type: "object" }] },
  extends: anything,
  platform: text,
  command,
  entrypoint: command,
  environment: pairs,
  env_file: {
    title: "a file, or a list of files",
    anyOf: [text, { type: "array", items: textOrMappingWith("path") }],
  },
  user: scalar,
  working_dir: text,
  hostname: text,
  container_name: text,
  networks: named,
  dns_search: { title: "a domain, or a list of domains", anyOf: [text, names] },
  links: listOf("a list of services", text),
  depends_on: named,
  volumes: {
    title: "a list of mounts",
    type: "array",
    items: { title: "FROM:TO, or a mapping with target", ...textOrMappingWith("target") },
  },
  tmpfs: { title: "a folder, or a list of folders", anyOf: [text, names] },
  configs: granted,
  secrets: granted,
  init: boolean,
  restart: { title: "no, always, unless-stopped or on-failure", type: ["string", "boolean"] },
  healthcheck: mapping("a health check", {
    test: command,
    interval: text,
    timeout: text,
    retries: { type: ["integer", "string"] },
    start_period: text,
    start_interval: text,
    disable: boolean,
  }),
  stop_signal: scalar,
  stop_grace_period: text,
  cap_add: names,
  mem_limit: scalar,
  shm_size: scalar,
  cpus: scalar,
  scale: scalar,
  ulimits: { title: "a mapping", type: "object" },
  deploy: { title: "a mapping", type: "object" },
};

/** Keys that do not affect the store's behavior: they are for people or other tools, or tune and confine a container. */
export const idleKeys: readonly string[] = [
  ...["ports", "expose", "tty", "stdin_open", "logging", "labels", "label_file"],
  ...["annotations", "attach", "develop", "pull_policy", "pull_refresh_after", "mac_address"],
  ...["stop_grace_period", "stop_signal", "pre_stop", "dns", "dns_opt", "domainname"],
  ...["sysctls", "mem_reservation", "memswap_limit", "mem_swappiness", "pids_limit"],
  ...["oom_score_adj", "oom_kill_disable", "blkio_config", "storage_opt", "driver_opts"],
  ...["cpu_count", "cpu_percent", "cpu_shares", "cpu_period", "cpu_quota", "cpuset"],
  ...["cpu_rt_runtime", "cpu_rt_period", "cgroup", "cgroup_parent", "runtime", "isolation"],
  ...["cap_drop", "security_opt", "read_only", "userns_mode", "uts", "credential_spec"],
];

/** A store would behave differently without these keys, so they are rejected. Maps each key to advice. */
export const refusedKeys: Readonly<Record<string, string>> = {
  network_mode: "each node needs its own network stack, so that Whitewater can partition it",
  privileged:
    "a privileged container can change the host. Use `cap_add` for the capabilities that the system needs",
  use_api_socket: "Docker's socket gives a container control of the host",
  extra_hosts: "nodes reach each other by their service names",
  external_links: "nodes cannot reach containers outside this file",
  volumes_from: "list the other service's volumes here, or use an anchor (&name, *name)",
  pre_start:
    "move each step to a service of its own, and wait for it in `depends_on` with `condition: service_completed_successfully`",
  post_start: "move it to `setup` in the system file, or into the service's command",
  ...Object.fromEntries(
    ["pid", "ipc", "devices", "device_cgroup_rules", "gpus", "group_add", "models", "provider"].map(
      (key) => [key, "it is not supported"],
    ),
  ),
};

export const serviceSchema: Schema = mapping("a service", {
  ...obeyed,
  ...Object.fromEntries(Object.keys(refusedKeys).map((key) => [key, anything])),
});
