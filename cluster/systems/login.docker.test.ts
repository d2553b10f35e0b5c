import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, inflateRawSync } from "node:zlib";
import t from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { startCli } from "../tools/testing/cli.ts";

/** It looks different in JSON, in URLs and in base64. */
const password = 'open "sésame" 77';

/** etcd with TLS and authentication. The password also appears in a node's log. */
const system = `extends: ${join(projectRoot, "workloads/systems/etcd/system.yaml")}
system: guarded-etcd
image: { packages: [etcd-server] }
nodes: 1
files: { /tls/node.pem: ./node.pem, /tls/node.key: ./node.key }
tls: { ca: ./node.pem }
command: >-
  etcd --name n1 --data-dir /data --cert-file /tls/node.pem --key-file /tls/node.key
  --listen-client-urls https://0.0.0.0:2379 --advertise-client-urls https://n1:2379
setup: |
  export NODE_EXTRA_CA_CERTS=/tls/node.pem PASSWORD='\${secret.ETCD_ROOT_PASSWORD}'
  echo "the password is $PASSWORD" > /proc/1/fd/2
  node -e '
    const ask = async (path, body) => {
      const answer = await fetch("https://n1:2379/v3/auth/" + path, { method: "POST", body: JSON.stringify(body) });
      const text = await answer.text();
      if (!answer.ok && !/already/.test(text)) throw new Error(text);
    };
    (async () => {
      await ask("user/add", { name: "root", password: process.env.PASSWORD });
      await ask("user/grant", { user: "root", role: "root" });
      await ask("enable", {});
    })();'
auth:
  http: POST /v3/auth/authenticate
  body: { name: root, password: "\${secret.ETCD_ROOT_PASSWORD}" }
  token: "\${body.token}"
headers: { Authorization: "\${token}" }
`;

const workload = `name: guarded
system: ./system.yaml
clients: 3
duration: 2s
rate: 20/s
timeout: 30s
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
after: { settle: 0s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 1 }]
`;

/** All text in a file, including the data that a report embeds as base64 of raw deflate. */
function textsIn(file: string): string[] {
  const bytes = readFileSync(file);
  const whole = bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes;
  const packed = whole.toString("latin1").match(/[A-Za-z0-9+/]{40,}={0,2}/g) ?? [];
  const inside = packed.flatMap((text) => {
    const decoded = Buffer.from(text, "base64");
    try {
      return [decoded, inflateRawSync(decoded)];
    } catch {
      return [decoded];
    }
  });
  return [whole, ...inside].map(String);
}

t.test(
  "etcd with TLS and a login is valid, and its password is in no file of the run",
  await requireDocker(),
  async (t) => {
    const folder = t.testdir({ "system.yaml": system, "guarded.yaml": workload });
    const kind = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 2";
    const names = "-subj /CN=n1 -addext subjectAltName=DNS:n1 -keyout node.key -out node.pem";
    execFileSync("openssl", `${kind} ${names}`.split(" "), { cwd: folder, stdio: "ignore" });
    process.env["ETCD_ROOT_PASSWORD"] = password;
    t.teardown(() => delete process.env["ETCD_ROOT_PASSWORD"]);

    const args = ["run", "guarded.yaml", "--driver", "docker", "--out", "out", "--json"];
    const { code, stdout, stderr } = await startCli(args, folder).ended;
    t.equal(code, 0, stdout + stderr);

    const out = join(folder, "out");
    const files = readdirSync(out, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
    const texts = [stdout, stderr, ...files.flatMap(textsIn)];
    const page = textsIn(join(out, "report.html"));
    const hasLog = page.some((text) => text.includes("the password is ***"));
    t.ok(hasLog, "the page has the log of the node, without the password");
    const forms = [
      ...[password, JSON.stringify(password).slice(1, -1), encodeURIComponent(password)],
      Buffer.from(password).toString("base64").replace(/=+$/, ""),
    ];
    for (const form of forms)
      t.notOk(
        texts.some((text) => text.includes(form)),
        form,
      );
  },
);
