import t from "tap";
import { chooseDriver } from "./choose-driver.ts";

t.test("Windows refuses local processes before anything starts", async (t) => {
  const choose = (name: string) => chooseDriver(name, {}, () => undefined);
  process.env["DOCKER_HOST"] = `unix://${t.testdir()}/none`;
  t.match(await choose("auto"), { name: "process" });

  t.intercept(process, "platform", { value: "win32" });

  await t.rejects(choose("process"), { code: "E_DOCKER_UNAVAILABLE", message: /WSL 2/ });
  await t.rejects(choose("auto"), { message: /^Docker is not available .* WSL 2/ });
  t.match(await choose("sim"), { name: "sim" });
});
