import { join } from "node:path";
import { models } from "porcupine-ts";
import t from "tap";
import { addSecret, hideSecretBytes, hideSecrets } from "../interfaces/secrets/secrets.ts";
import { readSystem } from "./read-system.ts";
import { etagOperations } from "./testing/etag-store.ts";

function read(t: Tap, lines: string) {
  const text = `system: tiny\nimage: tiny\nport: 80\nmodel: versioned-kv\n${lines}${etagOperations}`;
  const folder = t.testdir({ "system.yaml": text });
  return readSystem(join(folder, "system.yaml"), new Map(Object.entries(models)));
}

type Tap = Pick<typeof t, "testdir">;

t.test(
  "a secret from the environment is also hidden in its JSON, URL and login encodings",
  async (t) => {
    process.env["TINY_PASSWORD"] = 'open "sésame"';
    t.teardown(() => delete process.env["TINY_PASSWORD"]);
    const system = read(
      t,
      'headers: { Authorization: "Basic ${base64(`me:${secret.TINY_PASSWORD}`)}" }\n',
    );
    const { client, text, needsFiles } = system;
    const sent = String(
      client.kind === "http" &&
        client.headers["Authorization"]?.({
          secret: { TINY_PASSWORD: process.env["TINY_PASSWORD"] },
        }),
    );
    t.match(sent, /^Basic \w+/);
    const shown = [
      'it is open "sésame".',
      JSON.stringify({ password: 'open "sésame"' }),
      `http://me:${encodeURIComponent('open "sésame"')}@n1`,
      sent,
    ].join("\n");
    const hidden = 'it is ***.\n{"password":"***"}\nhttp://me:***@n1\nBasic ***';
    t.equal(hideSecrets(shown), hidden);
    t.equal(hideSecretBytes(Buffer.from(`\xff${shown}`, "latin1")).length > 0, true);
    t.match(text, "secret.TINY_PASSWORD", "what names it is kept");
    t.equal(needsFiles, false);
  },
);

t.test("the bytes around a secret are preserved in any encoding", async (t) => {
  addSecret("geheimnisse");
  const bytes = Buffer.concat([
    Buffer.of(0xff, 0),
    Buffer.from("é geheimnisse é"),
    Buffer.of(0x80),
  ]);
  const expected = Buffer.concat([Buffer.of(0xff, 0), Buffer.from("é *** é"), Buffer.of(0x80)]);
  t.same(hideSecretBytes(bytes), expected);
});

t.test("a password written into `env` is not in the stored text", async (t) => {
  const lines =
    "env: { ROOT_PASSWORD: correct-horse, PIN_TOKEN: 1234, PORT: 1234 }\nsetup: login correct-horse\n";
  const { text, needsFiles, deployment } = read(t, lines);
  t.match(text, 'ROOT_PASSWORD: "***"\n  PIN_TOKEN: "***"\n  PORT: 1234\nsetup: login ***\n');
  t.equal(needsFiles, true, "a repeat needs the original");
  const place = { node: "n1", nodes: ["n1"], ip: "10.0.0.1" };
  const env = deployment.kind === "containers" && deployment.containerOf(place).env;
  t.match(env, { ROOT_PASSWORD: "correct-horse", PIN_TOKEN: "1234" });
});

t.test("a missing or short secret is rejected with its location", async (t) => {
  process.env["TINY_PIN"] = "1234567";
  t.teardown(() => delete process.env["TINY_PIN"]);
  const using = (name: string) => () => read(t, `setup: "login \${secret.${name}}"\n`);
  t.throws(using("TINY_ABSENT"), /system\.yaml:5:\d+.*TINY_ABSENT is not set.*\.env/);
  t.throws(using("TINY_PIN"), /system\.yaml:5:\d+.*at least 8 characters, got 7/);
});
