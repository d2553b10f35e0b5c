import t from "tap";
import { envAt, systemWith } from "../testing/request-client.ts";
import { said, scriptedPostgres } from "../testing/scripted-servers.ts";
import { sendSetup } from "./send-setup.ts";

const keys = `connection:
  protocol: postgres
  setup: [CREATE TABLE a, CREATE TABLE b]
timeouts: { setup: 500ms }
model: set
operations: { read: { sql: SELECT 1 } }`;

async function setUpWith(errors: readonly (string | undefined)[]) {
  const servers = await Promise.all(
    errors.map((code) => scriptedPostgres(t, () => (code ? [said.error(code)] : undefined))),
  );
  const [system, { signal }] = [systemWith(t, keys), new AbortController()];
  const env = envAt(servers.map(({ port }) => port));
  await sendSetup({ system, env, nodes: Object.keys(env.addresses ?? {}), signal });
  return servers.map(({ seen }) => seen.join().match(/CREATE TABLE \w/g) ?? []);
}

t.test("a statement goes past a replica, to the first node that accepts it", async (t) => {
  const both = ["CREATE TABLE a", "CREATE TABLE b"];
  t.same(await setUpWith(["25006", undefined, undefined]), [both, both, []]);
});

t.test("a wrong statement is an input error, and a lasting refusal is not", async (t) => {
  await t.rejects(setUpWith(["42601"]), {
    name: "InputError",
    message: /s\.yaml:6:11: setup: failed on n1: 42601/,
  });
  await t.rejects(setUpWith(["25006"]), { code: "E_NODE_UNHEALTHY", message: /timeouts\.setup/ });
});
