import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import t from "tap";
import { parseFlags } from "./flags.ts";

t.test("arguments that would run no scenario are bad input, not a pass", async (t) => {
  t.throws(() => parseFlags(["--seeds", "many"]), /--seeds must be an integer .* got many/);
  t.throws(() => parseFlags(["--only", "9Z"]), /--only must be part of a scenario's name, got 9Z/);

  const main = fileURLToPath(new URL("./main.ts", import.meta.url));
  const args = [...process.execArgv, main, "--sedes", "3"];
  t.match(spawnSync(process.execPath, args, { encoding: "utf8" }), { status: 64, stderr: /sedes/ });
});
