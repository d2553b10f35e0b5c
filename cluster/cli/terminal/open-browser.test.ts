import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { openInBrowser } from "./open-browser.ts";

const skip = process.platform === "linux" ? false : "needs xdg-open";
const address = "http://127.0.0.1:8090/";

/** Without a desktop, xdg-open runs the program in `BROWSER`. */
async function openWith(t: Test, script: string) {
  const folder = t.testdir();
  writeFileSync(join(folder, "browser"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { env } = process;
  process.env = {
    PATH: env["PATH"],
    XDG_CURRENT_DESKTOP: "X-Generic",
    BROWSER: join(folder, "browser"),
  };
  const notes: string[] = [];
  try {
    await openInBrowser(address, (line) => notes.push(line));
  } finally {
    process.env = env;
  }
  return { notes, folder };
}

t.test("a browser gets the address, and is not waited for", { skip }, async (t) => {
  const { notes, folder } = await openWith(t, 'echo "$1" > "$0.opened"; sleep 4; rm "$0.opened"');
  t.same(notes, []);
  t.equal(readFileSync(join(folder, "browser.opened"), "utf8"), `${address}\n`);
});

t.test("if no browser opens, the address is printed", { skip }, async (t) => {
  const { notes } = await openWith(t, "exit 3");
  t.same(notes, [`cannot open a browser. Open this address yourself: ${address}`]);
});
