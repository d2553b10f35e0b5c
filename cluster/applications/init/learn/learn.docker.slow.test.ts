import { existsSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { requireEngine } from "../../../drivers/docker/engine/engine.ts";
import { requireDocker } from "../../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../../tools/testing/cli.ts";
import { entry } from "../recording/testing/entries.ts";
import { learnCommand, password, quirkyFiles, quirkyPaths } from "./testing/quirky-files.ts";

const options = { ...(await requireDocker()), timeout: 300_000 };

t.test("the learned file passes `try`", options, async (t) => {
  const cwd = t.testdir({ ...(await quirkyFiles(quirkyPaths, 0)), "own.yaml": "entry: api:8080" });

  t.match(await startCli([...learnCommand, "--extends", "own.yaml"], cwd).ended, {
    code: 0,
    stdout: /8 of the 18 writes/,
  });
  t.match(await startCli(["try", "system.yaml"], cwd).ended, {
    code: 0,
    stdout: /All checks passed/,
  });
});

t.test("a recording is verified against the running application", options, async (t) => {
  const [ticket, note] = ["k3J9x2Lm8Qw7", { title: "My note" }];
  const more = { status: 201, headers: { Authorization: `Token ${ticket}` } };
  const entries = [
    entry("POST /login", { username: "admin", password }, { outcome: { ticket } }),
    entry("POST /notes", note, { outcome: { ...note, uid: "u1" } }, more),
  ];
  const cwd = t.testdir({
    ...(await quirkyFiles({}, 0)),
    ".env": `APP_PASSWORD=${password}`,
    "session.har": JSON.stringify({ log: { entries } }),
  });
  const command = "init system --from compose.yaml --har session.har --learn".split(" ");

  t.match(await startCli(command, cwd).ended, {
    code: 0,
    stdout: /Each step had the recorded status and shape/,
  });
});

t.test("Ctrl-C removes the application and writes no file", options, async (t) => {
  const cwd = t.testdir(await quirkyFiles(quirkyPaths, 100));
  const engine = await requireEngine();
  const containers = async () =>
    (await engine.listContainers({ all: true })).filter(({ Command }) =>
      Command.includes("/api.mjs"),
    );
  const { child, ended, until } = startCli(learnCommand, cwd);
  await until(/learning write 1 of/);
  t.equal((await containers()).length, 1);
  child.kill("SIGINT");

  t.match(await ended, { code: 130, stderr: /interrupted during the learning/ });
  t.notOk(existsSync(join(cwd, "system.yaml")));
  t.strictSame(await containers(), []);
});
