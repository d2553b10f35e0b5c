import t from "tap";
import { redactFile } from "./redact.ts";

t.test("in a program, plain words under a name such as token are not a secret", async (t) => {
  const code = `const TOKEN = 'identifier', CSRF_TOKEN = 'X-CSRF-Token', token = 'placeholder';
const header = req.headers['X-CSRF-Token'], names = { "apiKey": "settings.remoteAccess" };`;
  t.equal(
    redactFile("lexer.js", code, (secret) => t.fail(`learned ${secret}`)),
    code,
  );
  t.equal(redactFile("app.ini", 'token = "placeholder"'), 'token = "***"');
});

t.test("passwords and real-looking tokens in a program are secrets", async (t) => {
  const secrets = {
    password: "plain-horse",
    SECRET_TOKEN: "plain-battery",
    authToken: "my-secret",
    token: "staple-4711",
    API_KEY: "hQzeLkaPwoXu",
    accessToken: "qwrtzplkmnb",
    apiKey: "sk_live_abide",
  };
  for (const [name, value] of Object.entries(secrets))
    t.equal(redactFile("login.js", `${name} = "${value}";`), `${name} = "***";`);
});
