import { chmodSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import { readSystem } from "../read-system.ts";
import { keepSystem, readArchivedSystem, writeCopy } from "./archived-system.ts";
import { copySystem } from "./copy-system.ts";
import { entriesIn } from "./shared-files.ts";
import { recordFiles, requireFiles, restoreFiles } from "./stored-files.ts";

const known = new Map(Object.entries(models));
const modeOf = (path: string): number => statSync(path).mode & 0o777;

/** Copies a folder as actions/upload-artifact does by default: only visible files, and without their modes. */
function throughArtifact(from: string, to: string): void {
  for (const name of entriesIn(from)) {
    if (/(^|\/)\./.test(name) || !statSync(join(from, name)).isFile()) continue;
    mkdirSync(dirname(join(to, name)), { recursive: true });
    writeFileSync(join(to, name), readFileSync(join(from, name)), { mode: 0o644 });
  }
}

t.test(
  "a run from a CI artifact gets its modes and folders back, and lists what it lacks",
  async (t) => {
    const folder = t.testdir({
      own: {
        "system.yaml":
          "system: tiny\nport: 80\nmodel: register\noperations: [read, write]\nclient: ./client.sh\ncompose: compose.yaml\nnodes: [db]",
        "compose.yaml":
          'services: { db: { image: tiny, env_file: .env, volumes: ["./conf:/conf:ro", "./empty:/empty:ro"] } }',
        ".env": "MODE=fast\n",
        "client.sh": "true",
        conf: { strict: "1", link: t.fixture("symlink", "strict"), data: { ".gitkeep": "" } },
        empty: {},
      },
    });
    const at = (path: string): string => join(folder, path);
    chmodSync(at("own/client.sh"), 0o755);
    chmodSync(at("own/conf/strict"), 0o600);
    await keepSystem(readSystem(at("own/system.yaml"), known), at("run"));
    const parts = ["own/client.sh", "own/conf"].map((path) => ({ path: at(path) }));
    writeFileSync(at("own/conf/.rules"), "1");
    await writeCopy(copySystem({ parts, programs: [] }), at("run"), "checks");
    throughArtifact(at("run"), at("got"));

    const read = () => readArchivedSystem(at("got"), known);
    t.throws(read, /again:\n {2}\S+system\/\.env: copy the original .*hidden files by default\)$/);
    t.throws(() => requireFiles(at("got"), "checks"), /:\n {2}\S+checks\/conf\/\.rules$/);
    writeFileSync(at("got/system/.env"), "MODE=fast\n");
    read();

    const modes = (run: string) =>
      entriesIn(at(`${run}/system`)).map((name) => [name, modeOf(at(`${run}/system/${name}`))]);
    t.same(modes("got"), modes("run"));
    t.same(
      ["system/client.sh", "checks/client.sh"].map((name) => modeOf(at(`got/${name}`))),
      [0o755, 0o755],
    );
  },
);

t.test("the list of files changes nothing outside the run", async (t) => {
  const folder = t.testdir({ run: { system: {} }, other: {} });
  symlinkSync("../../other", join(folder, "run/system/link"));
  const empty = { mode: 0o755, bytes: 0 };
  recordFiles(join(folder, "run"), { "system/../../other/a": empty, "system/link/b": empty });
  restoreFiles(join(folder, "run"), "system");
  t.same(entriesIn(join(folder, "other")), []);
});

t.test("a list with a wrong entry is refused, and changes no mode", async (t) => {
  for (const entry of ["null", '{"bytes":1}']) {
    const run = t.testdir({ system: { a: "1" }, "files.json": `{"system/a":${entry}}` });
    t.throws(() => restoreFiles(run, "system"), /files\.json is damaged/);
    t.not(modeOf(join(run, "system/a")), 0);
  }
});

t.test("hidden files with credentials are masked or not stored", async (t) => {
  const folder = t.testdir({
    ".env": "URL=db://me:in-the-url@db\n",
    home: {
      ".git-credentials": "a",
      ".envrc": "a",
      ".docker": { "config.json": "a", "nginx.conf": "a" },
      ".rc": "a",
      ".erlang.cookie": "a",
      ".htpasswd": "a",
      ".my.cnf": "a",
      docs: { "passwords.txt": "a" },
    },
  });
  const parts = [
    { path: join(folder, ".env"), holds: "variables" as const },
    { path: join(folder, "home") },
  ];
  const { entries, lacks } = copySystem({ parts, programs: [] });
  t.equal(String(entries.get(".env")?.bytes), "URL=db://me:***@db\n");
  const stored = [...entries].filter(([, { bytes }]) => bytes !== null).map(([name]) => name);
  t.same(stored, [".env", "home/.docker/nginx.conf", "home/.rc"]);
  t.equal(lacks.get("home/.erlang.cookie"), "private");
});
