import { chmod } from "node:fs/promises";
import { join } from "node:path";
import t from "tap";
import { setEnvironment } from "../testing/set-environment.ts";
import { findLogin } from "./find-login.ts";

const auth = Buffer.from("me:pass:word").toString("base64");
const unheard = (): void => undefined;

t.test("an image is pulled with the credentials for its own registry only", async (t) => {
  const auths = {
    "https://index.docker.io/v1/": { auth },
    "registry.example:5000": { auth },
    "https://old.example/v1/": { identitytoken: "token" },
  };
  setEnvironment(t, { DOCKER_CONFIG: t.testdir({ "config.json": JSON.stringify({ auths }) }) });
  const login = { username: "me", password: "pass:word" };

  for (const image of ["node:22", "me/private", "docker.io/me/private"]) {
    t.match(await findLogin(image, unheard), { serveraddress: /docker\.io/, ...login }, image);
  }
  t.match(await findLogin("registry.example:5000/a/b:1", unheard), login);
  t.match(await findLogin("old.example/a", unheard), { identitytoken: "token" });
  t.equal(await findLogin("other.example/a", unheard), null);
});

t.test("a credential helper is used, and its failure is reported", async (t) => {
  const folder = t.testdir({
    "config.json": JSON.stringify({
      credsStore: "vault",
      credHelpers: { "odd.example": "missing" },
    }),
    "docker-credential-vault": `#!/bin/sh
read -r registry
case "$registry" in
  known.example) echo '{"Username":"me","Secret":"word"}';;
  *) echo "credentials not found in native keychain"; exit 1;;
esac
`,
  });
  await chmod(join(folder, "docker-credential-vault"), 0o755);
  setEnvironment(t, { DOCKER_CONFIG: folder, PATH: `${folder}:${process.env["PATH"]}` });
  const told: string[] = [];
  const onProblem = (line: string): void => void told.push(line);

  t.match(await findLogin("known.example/a", onProblem), { username: "me", password: "word" });
  t.equal(await findLogin("other.example/a", onProblem), null);
  t.same(told, [], "no log-in is no failure");
  t.equal(await findLogin("odd.example/a", onProblem), null);
  t.match(told, [/odd\.example.*docker-credential-missing/]);
});
