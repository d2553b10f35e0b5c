import { promisify } from "node:util";
import t from "tap";
import { addSecret } from "../interfaces/secrets/secrets.ts";
import { CallProxies } from "./call-proxies.ts";

const name = "POST /hooks/my-secret-token";
const told: Record<string, unknown> = {};
const proxies = new CallProxies(() => undefined);
const add = (settings: unknown) => proxies.add({ service: "api", ask, settings } as never);

async function ask(kind: string, args: unknown) {
  told[kind] = args;
  if (kind === "runProxy") await new Promise(() => undefined);
  return { calls: [{ name, text: name }], opaque: [] };
}

t.test("only a setting that may be a database's requires TLS", async (t) => {
  const required = ["SSL Mode=Require", "db?ssl=require", { DB_SSL: "1" }, "DB_SSL_ENABLED=true"];
  for (const setting of [...required, "SMTP_TLS=true", "sslmode=prefer", "DB_SSL=0"]) {
    await add(setting);
    t.same(told["openProxy"], { requiresTls: required.includes(setting) });
  }
});

t.test("a known secret is in no log, but an aim still finds its call", async (t) => {
  addSecret("my-secret-token");
  await add([]);
  const [call] = (await promisify(proxies.control.takeLog)()).calls;
  t.same(call, { name: "POST /hooks/***", text: "POST /hooks/***" });
  await promisify(proxies.control.setAim)({ caller: "api", name: call?.name } as never, true);
  t.match(told["aim"], { aim: { name } });
});
