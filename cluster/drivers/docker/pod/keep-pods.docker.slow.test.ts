import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import t from "tap";
import type { KeptNode } from "../../../interfaces/control.ts";
import { openEngine } from "../engine/engine.ts";
import { findLeftovers } from "../engine/remove-leftovers.ts";
import { bootEcho } from "../testing/boot-echo.ts";
import { findLabelled } from "../testing/find-labelled.ts";
import { requireDocker } from "../testing/require-docker.ts";

const run = `keep-test-${process.pid}`;

t.test(
  "kept nodes outlive their run and the next boot, and can be removed by name",
  await requireDocker(),
  async (t) => {
    const script = fileURLToPath(new URL("../testing/orchestrator-that-keeps.ts", import.meta.url));
    const args = [...process.execArgv, script, run];
    const orchestrator = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
    t.teardown(() => orchestrator.kill("SIGKILL"));
    let output = "";
    orchestrator.stdout.on("data", (text) => {
      output += text;
    });
    const [code] = await once(orchestrator, "close");
    t.equal(code, 0, "it ends by itself");
    const [node] = JSON.parse(output) as KeptNode[];
    t.match(node, { node: "n1", address: /:\d+$/, look: /^docker exec -it \S+ sh$/ });

    const next = await bootEcho({ run: `${run}-next` });
    t.teardown(() => next.down());
    const answer = await fetch(`http://${node?.address}/clock`);
    t.match(await answer.json(), { node: "n1" }, "its network is there");
    const ofRun = (await findLeftovers(openEngine())).filter((left) => left.run === run);
    t.match(ofRun, [{ state: "kept" }]);

    t.same(await ofRun[0]?.remove(), []);
    t.same(await findLabelled(run), []);
  },
);
