import { createHash } from "node:crypto";
import t, { type Test } from "tap";
import { setEnvironment } from "../testing/set-environment.ts";
import { findEndpoint, remoteHost } from "./find-endpoint.ts";

const rootless = "unix:///run/user/1000/docker.sock";
const idOf = (name: string): string => createHash("sha256").update(name).digest("hex");

/** A Docker configuration folder with two contexts, one of which is in use. */
function folderOfDocker(t: Test): string {
  const contextOf = (docker: object) => ({
    "meta.json": JSON.stringify({ Endpoints: { docker } }),
  });
  return t.testdir({
    "config.json": JSON.stringify({ currentContext: "rootless" }),
    contexts: {
      meta: {
        [idOf("rootless")]: contextOf({ Host: rootless }),
        [idOf("ci")]: contextOf({ Host: "tcp://ci.example:2376", SkipTLSVerify: false }),
      },
      tls: { [idOf("ci")]: { docker: { "ca.pem": "ca", "cert.pem": "cert", "key.pem": "key" } } },
    },
  });
}

t.test("the engine is the one that the docker command would use", (t) => {
  const folder = folderOfDocker(t);
  const cases: readonly (readonly [Record<string, string>, string])[] = [
    [{}, rootless],
    [{ DOCKER_CONTEXT: "ci" }, "tcp://ci.example:2376"],
    [{ DOCKER_CONTEXT: "ci", DOCKER_HOST: "tcp://other:2375" }, "tcp://other:2375"],
    [{ DOCKER_HOST: "other:2375" }, "tcp://other:2375"],
  ];
  for (const [variables, address] of cases) {
    setEnvironment(t, { DOCKER_CONFIG: folder, ...variables });
    t.equal(findEndpoint().address, address);
  }
  setEnvironment(t, { DOCKER_CONFIG: folder, DOCKER_CONTEXT: "default" });
  t.match(findEndpoint().address, /docker/, "the engine of this machine");
  t.end();
});

t.test("a context includes its certificates", (t) => {
  setEnvironment(t, { DOCKER_CONFIG: folderOfDocker(t), DOCKER_CONTEXT: "ci" });

  const { tls } = findEndpoint();

  t.equal(tls?.key?.toString(), "key");
  t.equal(tls?.rejectUnauthorized, true);
  t.end();
});

t.test("the error for a missing context names it and the setting that selected it", (t) => {
  setEnvironment(t, { DOCKER_CONFIG: folderOfDocker(t), DOCKER_CONTEXT: "gone" });

  t.throws(findEndpoint, { code: "E_DOCKER_UNAVAILABLE", message: /"gone".*DOCKER_CONTEXT/ });
  t.end();
});

t.test("only an engine behind another machine's address is remote", (t) => {
  const hosts = {
    [rootless]: null,
    "tcp://127.0.0.1:2375": null,
    "tcp://localhost:2375": null,
    "tcp://127.example.com:2375": "127.example.com",
    "tcp://docker:2375": "docker",
    "ssh://me@server": "server",
  };
  for (const [address, host] of Object.entries(hosts)) {
    t.equal(remoteHost({ address, namedBy: "", tls: null }), host, address);
  }
  t.end();
});
