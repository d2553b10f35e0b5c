import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { readSystem } from "../read-system.ts";
import { keepSystem, readArchivedSystem } from "./archived-system.ts";

const known = new Map(Object.entries(models));
const asked = "system: tiny\nport: 80\nmodel: register\noperations: [read, write]\n";
const ofCompose = `${asked}client: ask\ncompose: compose.yaml\nnodes: [db]\n`;

/** Stores the system defined by these files, and then removes the originals. */
async function keep(t: Test, own: object, { file = "system.yaml", inGit = "" } = {}) {
  const folder = t.testdir({ own: own as Record<string, string>, run: {} });
  const options = { cwd: join(folder, "own"), env: { PATH: process.env["PATH"] } };
  execFileSync("git", ["init", "--quiet"], options);
  if (inGit !== "") execFileSync("git", ["add", inGit], options);
  const run = join(folder, "run");
  await keepSystem(readSystem(join(folder, "own", file), known), run);
  rmSync(join(folder, "own"), { recursive: true });
  const copy = join(run, "system");
  const files = readdirSync(copy, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(copy, name)).isFile())
    .sort();
  const text = [...files, "../system.json"].map((name) => readFileSync(join(copy, name))).join("");
  return { copy, files, text, read: () => readArchivedSystem(run, known).system };
}

function nodeOf({ deployment }: ReturnType<typeof readSystem>) {
  if (deployment.kind !== "containers") throw new Error("it has containers");
  return deployment.containerOf({ node: "n1", nodes: ["n1"], ip: "" });
}

t.test("a run stores its system's files, and nothing else from the folder", async (t) => {
  const mine = {
    "system.yaml": "extends: ../base.yaml\nclient: python3 client.py --with=client.ini\n",
    "client.py": "from wire import frames",
    "client.ini": "",
    "requirements.txt": "",
    wire: { "frames.py": "" },
    store: { "main.py": "" },
    "test_client.py": "",
    "notes.txt": "",
  };
  const base = `${asked}image: tiny\nfiles: { /etc/tiny.conf: tiny.conf }\n`;
  const own = { "base.yaml": base, "tiny.conf": "fast", mine };
  const { files, read } = await keep(t, own, { file: "mine/system.yaml" });
  t.same(files, [
    ...["base.yaml", "mine/client.ini", "mine/client.py", "mine/requirements.txt"],
    ...["mine/system.yaml", "mine/wire/frames.py", "tiny.conf"],
  ]);
  t.equal(String(nodeOf(read()).files["/etc/tiny.conf"]), "fast");
});

t.test(
  "a stored Compose file works the same without its folder, Git and environment",
  async (t) => {
    process.env["KEPT_MODE"] = "cluster";
    const own = {
      "system.yaml": ofCompose,
      ".env": "KEPT_SIZE=3\nCLOUD_LOGIN=not-for-the-store\n",
      "compose.yaml": `services:
  db:
    image: tiny
    environment: [KEPT_MODE, "SIZE=\${KEPT_SIZE}", ALLOW_EMPTY_PASSWORD=yes]
    volumes: ["./conf:/conf:ro", "./data:/data", "/etc/passwd:/etc/passwd:ro"]
`,
      conf: { deep: { "a.conf": "" }, "a-run": { "history.jsonl": "" } },
      data: { seed: "", customers: "" },
    };
    const { copy, files, text, read } = await keep(t, own, { inGit: "data/seed" });
    process.env["KEPT_MODE"] = "alone";
    t.same(files, ["compose.yaml", "conf/deep/a.conf", "data/seed", "system.yaml"]);
    t.notMatch(text, "not-for-the-store");
    const { env, copies = [] } = nodeOf(read());
    t.same(env, { KEPT_MODE: "cluster", SIZE: "3", ALLOW_EMPTY_PASSWORD: "yes" });
    const whole = copies
      .filter(({ files }) => files === null)
      .map(({ from }) => relative(copy, from));
    t.same(whole.slice(0, 2), ["conf", "data"]);
  },
);

t.test("secret and large files are not stored, and the user is asked to supply them", async (t) => {
  const own = {
    "system.yaml": ofCompose,
    ".env": "KEPT_PASSWORD=pw-1\n",
    "db.env": "MODE=1\r\nexport DB_TOKEN='pw-2'\r\n",
    "compose.yaml": `x-shared: &shared pw-3
services:
  db:
    image: tiny
    command: serve \${KEPT_PASSWORD} \${OTHER_SECRET:-pw-4} pw-5-is-long
    env_file: db.env
    environment: { A_PASSWORD: *shared, B_KEY: "\${B:-pw-6}", C_PASSWORD: pw-5-is-long }
    volumes: ["./conf:/conf:ro", "./large:/large:ro"]
    secrets: [root]
  unused: { image: tiny, profiles: [x], environment: [D_PASSWORD=pw-7] }
secrets: { root: { file: conf/root } }
`,
    conf: { root: "pw-8", "node.pem": "-----BEGIN EC PRIVATE KEY----- pw-9", "node.jks": "pw-0" },
    large: "x".repeat(2 ** 23),
  };
  const { copy, text, read } = await keep(t, own);
  t.notMatch(text, /pw-/);
  const lines = [
    "KEPT_PASSWORD: set this",
    ...["compose.yaml", "db.env"].map((name) => `${name}: replace each *** with its secret`),
    ...["root", "node.pem", "node.jks"].map(
      (name) => `${name}: copy the original to this path (private)`,
    ),
    "large: copy the original to this path (over the limit of 8 MiB)",
  ];
  for (const message of lines) t.throws(read, { name: "InputError", message });

  process.env["KEPT_PASSWORD"] = "new";
  for (const name of ["conf/root", "conf/node.pem", "conf/node.jks", "large"])
    writeFileSync(join(copy, name), "");
  for (const path of [join(copy, "compose.yaml"), join(copy, "db.env")]) {
    writeFileSync(path, readFileSync(path, "utf8").replaceAll("***", "new"));
  }
  t.match(nodeOf(read()), {
    command: ["serve", "new", "new", "new"],
    env: { MODE: "1", DB_TOKEN: "new", A_PASSWORD: "new", B_KEY: "new" },
  });
});
