import t from "tap";
import { setEnvironment } from "../testing/set-environment.ts";
import type { Engine } from "./engine.ts";
import { requirePublishing } from "./network.ts";

const engineAt = (address: string) =>
  ({
    endpoint: { address, namedBy: "", tls: null },
    getContainer: () => ({ inspect: () => Promise.reject(new Error("no such container")) }),
    listContainers: async () => [],
  }) as unknown as Engine;

t.test("a remote engine publishes ports only with the user's permission", async (t) => {
  const remote = engineAt("tcp://engine.invalid:2376");
  await t.resolves(requirePublishing(engineAt("unix:///docker.sock")));
  await t.rejects(requirePublishing(remote), /set WHITEWATER_ALLOW_HOSTS=engine.invalid/);
  setEnvironment(t, { WHITEWATER_ALLOW_HOSTS: "db.invalid, engine.invalid" });
  await t.resolves(requirePublishing(remote));
});
