// Projects of several files. The slow test compares them with Compose, and compose-files.test.ts pins the main results.

const overrides = {
  "compose.yaml": `# overrides: test/second.yaml third.yaml
services:
  db1:
    build: ./image
    command: [serve, --slow]
    entrypoint: [start]
    user: "7"
    working_dir: /srv
    environment: { KEPT: 1, CHANGED: old, GONE: 1, EMPTIED: 1, LATE: 1 }
    env_file: one.env
    volumes: ["old:/data", "old:/kept"]
    tmpfs: /tmp
    cap_add: [IPC_LOCK]
    ulimits: { nofile: { soft: 10, hard: 20 }, nproc: 5 }
    healthcheck: { test: [CMD, old], interval: 3s }
    configs: [{ source: a, target: /b }, a]
  db2:
    image: store
    environment: [A=1, B=2]
    cap_add: [IPC_LOCK]
    depends_on: [db1, side]
    networks: [default]
  db3:
    image: store
    environment: { A: 1 }
    depends_on: { db1: { condition: service_healthy } }
  side: { image: side }
  debug: { image: debug }
networks: { default: { ipam: { config: [{ subnet: 10.9.0.0/24, gateway: 10.9.0.9 }] } } }
volumes: { old: }
configs: { a: { content: a } }
`,
  test: {
    "second.yaml": `name: renamed
services:
  db1:
    build: { args: [MODE=test] }
    command: [serve]
    entrypoint:
    user: !reset null
    environment: { CHANGED: "\${COMPOSE_PROJECT_NAME}", GONE: !reset null, EMPTIED: null }
    env_file: [two.env, one.env]
    volumes: [{ type: volume, source: new, target: /data }, "./one.env:/one:ro"]
    tmpfs: [/run]
    cap_add: [SYS_NICE, IPC_LOCK]
    ulimits: { nofile: 30 }
    healthcheck: { test: [CMD, new] }
    configs: [b]
  db2:
    environment: { A: !reset null, B: 3 }
    cap_add: !override [SYS_NICE]
    depends_on: { db1: { condition: service_healthy }, side: !reset null }
    networks: { default: { aliases: [second], ipv4_address: 10.9.0.5 } }
  db3:
    environment: !override { B: 2 }
    depends_on: [db1]
  debug: !reset null
networks: { default: { ipam: { config: [{ subnet: 10.9.0.0/24, ip_range: 10.9.0.0/25 }] } } }
volumes: { new: }
configs: { b: { content: b } }
`,
  },
  "third.yaml": `services:
  db1: { environment: { LATE: !reset null }, build: { args: { MORE: 1 } } }
  db2: { cap_add: [KILL] }
`,
  "one.env": "FILE=one\n",
  "two.env": "FILE=two\n",
};

const extended = {
  "compose.yaml": `services:
  db1:
    extends: { file: common/base.yaml, service: web }
    env_file: app.env
    environment: [OWN=1]
    user: !reset null
  db2:
    extends: db1
    build: { target: second }
    volumes: !override ["./app.env:/own:ro"]
  db3:
    extends: { file: common/base.yaml, service: bare }
    depends_on: [db1]
  db4: { extends: { service: db3 } }
`,
  "app.env": "OUTER=1\n",
  common: {
    "base.yaml": `services:
  web:
    extends: { file: deep/root.yaml, service: root }
    env_file: app.env
    volumes: ["./app.conf:/app.conf:ro"]
    user: "7"
  bare: { build: { target: bare, additional_contexts: [more=./deep] } }
`,
    ".env": "LEVEL=unread\n",
    "app.env": "INNER=1\n",
    "app.conf": "fast",
    deep: {
      "root.yaml": 'services: { root: { build: ., environment: { LEVEL: "${LEVEL:-1}" } } }',
    },
  },
};

const included = {
  "compose.yaml": `include:
  - store/compose.yaml
  - { path: [queue/compose.yaml, tuned.yaml], project_directory: store, env_file: queue/vars }
services:
  db1:
    image: app:\${VERSION:-none}
    depends_on: [store, queue]
  db2: { extends: queue }
  store: { environment: { ADDED: "\${VERSION:-none}" }, build: { args: [A=1] } }
`,
  ".env": "SHARED=outer\n",
  "tuned.yaml": "services: { queue: { command: [tuned], volumes: [./store.conf:/conf:ro] } }",
  "cache.yaml":
    'services: { cache: { image: cache, command: [a], cap_add: [KILL], user: "${VERSION}" } }',
  store: {
    "compose.yaml": `name: other
include: [../cache.yaml]
services:
  store:
    build: { target: store }
    environment: ["V=\${VERSION}", "S=\${SHARED}", VERSION, "P=\${COMPOSE_PROJECT_NAME}"]
    env_file: store.env
    configs: [conf]
    volumes: [data:/data]
configs: { conf: { file: store.conf } }
volumes: { data: }
`,
    ".env": "VERSION=16\nSHARED=inner\nUNUSED=never-stored\n",
    "store.env": "IN_FILE=${VERSION:-none}\n",
    "store.conf": "durable",
  },
  queue: {
    "compose.yaml": 'include: [../cache.yaml]\nservices: { queue: { image: "queue:${VERSION}" } }',
    vars: "VERSION=3\n",
  },
};

type Project = { readonly "compose.yaml": string };

export const mergedProjects: Record<"overrides" | "extended" | "included", Project> = {
  overrides,
  extended,
  included,
};
