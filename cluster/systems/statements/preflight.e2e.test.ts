import t from "tap";
import { checkSystem } from "../system-from-file.ts";
import { envAt, systemWith } from "../testing/request-client.ts";
import { said, scriptedPostgres } from "../testing/scripted-servers.ts";

t.test("the preflight check blames the line of a wrong statement or expression", async (t) => {
  const { port } = await scriptedPostgres(t, (statement) =>
    statement.startsWith("SELEC ") ? [said.error("42601")] : undefined,
  );
  const cases = [
    ["sql: SELEC 1", "42601 no"],
    ["sql: SELECT ${key.name}", "not sent: ${key.name} is undefined"],
    [`{ sql: SELECT 1, value: "\${rows[0].val}" }`, "cannot parse the response"],
  ];
  const head = "connection: { protocol: postgres }\nmodel: set\noperations:\n  read:\n";
  await Promise.all(
    cases.map(([request, problem]) => {
      const system = systemWith(t, `${head}    - sql: SELECT 1\n    - ${request}`);
      const { signal } = new AbortController();
      const check = checkSystem({ system, env: envAt([port]), nodes: ["n1"], signal });
      return t.rejects(check, { name: "InputError", message: `s.yaml:9:7: read: ${problem}` });
    }),
  );
});

t.test("a cas that takes an absent key for another value is a mistake of the file", async (t) => {
  const { port } = await scriptedPostgres(t, () => [said.done("UPDATE 0")]);
  const cas = `{ sql: UPDATE t, rejected: "\${count === 0 ? 'ErrVersion' : null}" }`;
  const keys = `connection: { protocol: postgres }\nmodel: cas-register\noperations:\n  cas: ${cas}`;
  const [system, { signal }] = [systemWith(t, keys), new AbortController()];

  await t.rejects(checkSystem({ system, env: envAt([port]), nodes: ["n1"], signal }), {
    message: /s\.yaml:7:3: cas: .*ErrVersion, but the key is absent/,
  });
});
