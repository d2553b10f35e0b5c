import { execa } from "execa";
import t from "tap";
import { withStopSignals } from "./stop-signals.ts";

function scriptOf(script: string): string {
  const described = { prefersInit: true, user: null, env: {}, files: {} } as const;
  const { command } = withStopSignals({ ...described, command: { script } }, false);
  return (command as { script: string }).script;
}

t.test("a script is left alone only if it passes the signal on by itself", async (t) => {
  for (const script of [
    "exec store",
    "cd /data && exec store",
    "mkdir -p /data\n  exec store >log 2>&1",
    "if true; then exec store; fi",
    "exec >log store",
    "PORT=1 exec store",
    `DATA=\${HOME}/data exec store`,
    "start() { exec store; }; start",
    "trap 'kill $!' TERM; store & wait",
  ])
    t.equal(scriptOf(script), script, script);
  for (const script of [
    "store",
    "# exec would skip the cleanup\nstore",
    "store # first; exec later",
    "exec 2>&1\nstore",
    "exec > /log 2>&1; store",
    "exec  2>&1\nstore",
    "exec 9>/lock && flock 9\nstore",
    "trap 'rm lock' EXIT; store",
    "consul exec uptime; store --exec all",
    "sh -c 'exec store'; echo ended",
  ])
    t.not(scriptOf(script), script, script);
});

t.test("the script keeps its exit code and its line numbers", async (t) => {
  const run = (script: string) => execa("sh", ["-c", scriptOf(script)], { reject: false });
  t.equal((await run("cat <<END\nEND\nexit 7 # done")).exitCode, 7);
  t.match((await run("true\nno-such-store")).stderr, /\b2: no-such-store/);
});
