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
  return { calls: [{ name, text: name, statement: name, targets: [name] }], opaque: [] };
}

t.test("only a setting that may be a database's requires TLS", async (t) => {
  const required: unknown[] = [
    ...["SSL Mode=Require", "db?ssl=require", { DB_SSL: "1" }, "DB_SSL_ENABLED=true"],
    ...[
      "postgres://db/a?channel_binding=require",
      "--ssl-ca=/ca.pem",
      { MYSQL_ATTR_SSL_CA: "ca.pem" },
    ],
    ["smtp://m?tls=true", { name: "PGSSLMODE", value: "verify-full" }],
    "postgres://db/a?sslmode=no-verify",
  ];
  const optional = [
    ...["SMTP_TLS=true", "sslmode=prefer", "DB_SSL=0", "DB_DISABLE_SSL=true", "--skip-tls-verify"],
    ...["smtp://m?tls=true", { DB_SSL_CA: "", HOST: "db" }, "SSL_CERT_FILE=/etc/ssl/a.pem"],
    "mongodb+srv://docs/a?tls=true",
  ];
  for (const setting of [...required, ...optional]) {
    await add(setting);
    t.same(told["openProxy"], { requiresTls: required.includes(setting) }, JSON.stringify(setting));
  }
});

t.test("a known secret is in no log, but an aim still finds its call", async (t) => {
  addSecret("my-secret-token");
  await add([]);
  const [call] = (await promisify(proxies.control.takeLog)()).calls;
  const masked = "POST /hooks/***";
  t.same(call, { name: masked, text: masked, statement: masked, targets: [masked] });
  await promisify(proxies.control.setAim)({ caller: "api", name: call?.name } as never, true);
  t.match(told["aim"], { aim: { name } });
});

t.test("the replacement of a pod gets the aim and the gate of its edge", async (t) => {
  const proxies = new CallProxies(() => undefined);
  const setAim = promisify(proxies.control.setAim);
  async function replace(node: string) {
    const aims: unknown[] = [];
    const record = (kind: string, args: { aim: unknown }) => {
      if (kind === "aim") aims.push(args.aim);
      return ask(kind, args);
    };
    await proxies.add({ service: "api", node, ask: record } as never);
    return [...aims];
  }
  const aim = {
    caller: "api",
    callee: "db",
    name: "a",
    fault: "hold-before",
    occurrence: 1,
  } as const;
  const gate = { ...aim, isGate: true };
  await setAim(aim, true);
  await setAim(gate, true);
  await setAim({ ...gate, node: "n1", connection: 1 }, false);
  t.same(await replace("n1"), [aim, gate]);
  await setAim(aim, false);
  t.same(await replace("n1"), [gate]);
  await setAim(gate, false);
  t.same(await replace("n1"), []);
});
