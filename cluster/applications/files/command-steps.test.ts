import { execFile } from "node:child_process";
import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import type { RunCheck } from "../../interfaces/command-checks.ts";
import { openRun, readKeys, users, WebApplication } from "../../systems/testing/web-application.ts";

const runLocally: RunCheck = (_node, run, done) => {
  const [program = "", ...words] = typeof run === "string" ? ["sh", "-c", run] : run;
  execFile(program, words, (error, output) =>
    done(error ? { error: `exited: ${output}`, hasExited: true } : { output: output.trim() }),
  );
};
const needsShell = { skip: process.platform === "win32" };
const add = { name: "add", args: { path: "unique" }, in: "n1", run: 'echo "$ARG_PATH"' };
const fileWith = (...steps: object[]) => ({ compose: "compose.yaml", journeys: { steps } });

t.test(
  "a command gets values only as variables, and its output is the result",
  needsShell,
  async (t) => {
    const run = `printf '{"seen":["%s","%s","%s"]}' "$ARG_PATH" "$FIRST" "$OWNER"`;
    const env = { FIRST: "${add}", OWNER: "${user.name}" };
    const file = fileWith(add, { ...add, name: "more", run, env, value: "${body.seen}" });
    const application = new WebApplication(() => 200);
    const { invoke, system } = await openRun(t, application, file, runLocally);
    const path = "a b'; $(echo c) `echo d`";
    const journey = { name: "steps", id: 1, client: 0, key: "k", results: { add: 7 } };

    t.match(await invoke({ f: "add", value: { path: 7 } }), {
      type: "ok",
      value: 7,
      command: true,
    });
    t.same(application.logins, []);
    const { value } = await invoke({ f: "more", value: { path }, journey });
    t.same(value, [path, "7", application.logins[0]]);
    t.match(await invoke({ f: "more", journey: { ...journey, results: { add: "" } } }), {
      error: "not sent: an earlier step returned no `add`",
    });
    t.match(system.customOperations.get("add"), { isCommand: true, eventually: false });
    t.same(system.explorable?.needs.get("more"), ["add"]);
    t.same([...(system.explorable?.withResult ?? [])], ["add", "more"]);
  },
);

t.test("a command that exits has failed, and one that hangs is unknown", needsShell, async (t) => {
  const file = fileWith({ ...add, run: "echo no table; exit 1" });
  const application = new WebApplication(() => 200);
  const failing = await openRun(t, application, file, runLocally);
  const hanging = await openRun(t, application, file, () => undefined);

  t.match(await failing.invoke({ f: "add" }), { type: "fail", error: /no table/ });
  t.match(await hanging.invoke({ f: "add", patientMs: 1 }), { type: "info", error: "timeout" });
});

t.test("later steps and their lookups use the result in a run", needsShell, async (t) => {
  const sold = new Set<unknown>();
  const application = new WebApplication(({ request: { method, url } }) =>
    method === "POST" ? sold.add(url) : { isSold: sold.has(url) },
  );
  const eventually = { http: "GET /shows/${add}", expect: "${body.isSold}" };
  const file = fileWith(add, { name: "buy", http: "POST /shows/${add}", eventually });
  const { load, check, ops } = await openRun(t, application, file, runLocally);

  await load(12);

  t.match(await check(), { verdict: /^valid$/, summary: /6 operations/ });
  t.equal(ops.filter(({ command }) => command).length, 6);
});

t.test("commands that succeed do not hide an outage", async (t) => {
  const lines: object[] = [];
  const call = (type: string, more = {}) =>
    lines.push({ process: 0, type: "invoke", f: "buy" }, { process: 0, type, f: "buy", ...more });
  call("ok");
  for (const majority of [false, true])
    lines.push({ process: "nemesis", type: "info", f: "quorum", value: { majority } });
  for (let count = 0; count < 30; count++) {
    call("ok", { command: true });
    call("fail", { error: "503" });
  }
  const ops = lines.map((line, index) => ({ ...line, index, time: index * 2e8 })) as Op[];
  const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

  t.match(checkers["recovery"]?.check(ops, {}, budget), { verdict: "invalid" });
});

t.test("a wrong command step is reported when the file is read", async (t) => {
  const cases: [object, RegExp][] = [
    [{ in: undefined }, /needs both `in` and `run`/],
    [{ in: "db" }, /a long-running service/],
    [{ http: "POST /" }, /http: does not apply to a command step/],
    [{ run: "echo ${value.path}" }, /run: is no template/],
    [{ env: { "-i": "x" } }, /-i/],
    [{ env: { ID: "${add}" } }, /which is a cycle/],
  ];
  for (const [keys, message] of cases)
    t.throws(() => readKeys(t, { users, ...fileWith({ ...add, ...keys }) }), message);
  t.doesNotThrow(() => readKeys(t, fileWith({ ...add, run: "echo ${ARG_PATH}" })));
});
