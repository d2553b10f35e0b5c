import t from "tap";
import { missingLibrary } from "./missing-library.ts";

t.test("a missing library is reported with the command that installs it", async (t) => {
  const pip = "python3 -m venv .venv && . .venv/bin/activate && pip install";
  const complaints: readonly (readonly [string, string | null])[] = [
    ["ModuleNotFoundError: No module named 'kazoo'", `${pip} kazoo`],
    ["ModuleNotFoundError: No module named 'kazoo.client'", `${pip} kazoo`],
    ["ModuleNotFoundError: No module named 'psycopg2'", `${pip} psycopg2-binary`],
    ["ImportError: No module named redis", `${pip} redis`],
    ["Error: Cannot find module 'pg'", "npm install pg"],
    ["Cannot find package '@corp/driver' imported from /x/client.mjs", "npm install @corp/driver"],
    ["Error: Cannot find module './own.js'", null],
    ["Error: Cannot find module '/x/client.mjs'", null],
    ["kazoo.exceptions.ConnectionLoss", null],
  ];
  for (const [line, install] of complaints) {
    t.equal(missingLibrary(line, false), install && `install it with \`${install}\``, line);
  }
  t.match(missingLibrary("ModuleNotFoundError: No module named 'kazoo'", true), /image .* kazoo/);
});
