import { mkdtempSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import t from "tap";
import { serveEngine } from "../testing/serve-engine.ts";
import { setEnvironment } from "../testing/set-environment.ts";
import { openEngine, requireEngine, unavailable } from "./engine.ts";
import { engineError } from "./engine-error.ts";
import type { Patience } from "./notice-silence.ts";

const impatient: Patience = {
  answerWithinMs: 2_000,
  ping: { everyMs: 100, withinMs: 1_000 },
  pingOfMute: { everyMs: 0, withinMs: 200 },
};

t.test("a call fails if the engine responded once and then goes silent", async (t) => {
  let calls = 0;
  await serveEngine(t, (_request, response) => {
    calls += 1;
    if (calls === 1) response.end("[]");
  });
  const engine = openEngine(impatient);
  t.same(await engine.listContainers(), []);

  const build = engine.buildImage(Readable.from([]), { t: "image" }).catch((error: Error) => error);
  await t.rejects(engine.info(), /engine\.sock has not responded to GET \/info for \d+ s/);
  t.match(await build, /has not responded to POST \/build/);
  const again = engine.createNetwork({ Name: "network" });
  await t.rejects(
    again,
    /has not responded to POST \/networks\/create for [0-9] s/,
    "sooner each time",
  );
});

t.test("a build fails if its engine goes silent", async (t) => {
  await serveEngine(t, ({ url }, response) => {
    if (url?.startsWith("/build")) response.write('{"stream":"Step 1"}\n');
  });
  const engine = openEngine(impatient);
  const stream = await engine.buildImage(Readable.from([]), { t: "image" });
  stream.resume();

  const error = await new Promise((resolve) => stream.on("error", resolve));

  t.match(error, /has not responded to POST \/build/);
});

t.test("an engine's rejection is reported with its message and a remedy", async (t) => {
  await serveEngine(t, (_request, response) => {
    response.writeHead(500, { "content-type": "application/json" });
    response.end('{"message":"mkdir /var/lib/docker: no space left on device"}');
  });

  const refused = await openEngine()
    .createVolume({ Name: "volume" })
    .catch((error: unknown) => error);

  t.match(engineError("the pod of n1 could not be created", refused), {
    code: "E_DOCKER",
    message: /^the pod of n1 .*: mkdir \/var\/lib\/docker: no space left.*; free disk space.*prune/,
  });
  const noShell =
    'unable to start container process: exec: "sh": executable file not found in $PATH';
  t.match(engineError("n1 could not be started", new Error(noShell)), {
    message: /^n1 could not be started: .*; the image has no shell, so write `command` as one line/,
  });
});

t.test("the error for a missing engine names it and the setting that selected it", async (t) => {
  // The path of a test's own folder is too long for a socket.
  const folder = mkdtempSync(join(tmpdir(), "engine-"));
  t.teardown(() => rmdirSync(folder));
  setEnvironment(t, { DOCKER_HOST: `unix://${join(folder, "none.sock")}` });

  t.match(await unavailable(), /none\.sock \(DOCKER_HOST\) \(ENOENT\)/);
  await t.rejects(requireEngine(), { code: "E_DOCKER_UNAVAILABLE" });
});
