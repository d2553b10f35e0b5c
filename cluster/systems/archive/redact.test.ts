import t from "tap";
import { redactText } from "../../interfaces/secrets/guess-secrets.ts";
import { redactFile } from "./redact.ts";

t.test("in a program, plain words under a name such as token are not a secret", async (t) => {
  const code = `const TOKEN = 'identifier', CSRF_TOKEN = 'X-CSRF-Token', token = 'placeholder';
const header = req.headers['X-CSRF-Token'], names = { "apiKey": "settings.remoteAccess" };`;
  t.equal(
    redactFile("lexer.js", code, (secret) => `learned ${secret}`),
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

t.test("a response loses a token that is cut off, or that starts a form", async (t) => {
  const cases = {
    '200 {"body":"{\\"token\\":\\"a1B2c3': '200 {"body":"{\\"token\\":\\"***',
    '200 <script>x = {token: "a1B2c3': '200 <script>x = {token: "***',
    "200 access_token=a1B2c3&scope=repo": "200 access_token=***&scope=repo",
    '200 {"password":"пароль"}': '200 {"password":"***"}',
    "409 stale token=17, expected 18": "409 stale token=17, expected 18",
  };
  for (const [response, masked] of Object.entries(cases)) t.equal(redactText(response), masked);
});

t.test("a response can have a string of 10 MB", async (t) => {
  const file = `{"file":"${"a".repeat(10e6)}"`;

  t.ok(redactText(`${file},"csrf":"a1B2c3"}`) === `${file},"csrf":"***"}`);
});
