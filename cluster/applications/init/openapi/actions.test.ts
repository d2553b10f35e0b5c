// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These strings are templates of a system file.

import t from "tap";
import { planTest } from "./plan-test.ts";
import { integer, object, operation, resource, stored, text } from "./testing/descriptions.ts";

const plan = (paths: object, only: string[] = []) => planTest({ root: { paths }, notes: [] }, only);
const post = (sent?: object, returned?: object) => ({ post: operation(sent, returned) });
const account = object({ username: text, password: text });
const linesOf = (paths: object, name: string, only?: string[]) =>
  plan(paths, only)
    .journeys.find((one) => one.name === name)
    ?.steps.map(({ http }) => http);

t.test("the actions of a resource share an object that no check depends on", async (t) => {
  const paths = {
    ...resource("/carts/{id}"),
    ...resource("/products/{id}"),
    "/carts/{id}/checkout": post(object({ "express?": { type: "boolean", default: false } })),
    "/carts/{id}/items": post(object({ product_id: integer, guest: text })),
    "/carts/share": post(object({ cartId: integer })),
    "/carts/purge": post(),
    "/carts/{id}/split": post(object({ "lines?": text })),
  };
  const { journeys, reads } = plan(paths);

  t.has(journeys.find(({ name }) => name === "exploreCart")?.steps, [
    { name: "oneCart", eventually: false },
    { http: "POST /products", eventually: false },
    {
      http: "POST /carts/${oneCart}/items",
      body: { product_id: "${productForExploreCart}", guest: "${value.guest}" },
    },
    { name: "cartCheckout", http: "POST /carts/${oneCart}/checkout", eventually: false },
    { http: "POST /carts/share", body: { cartId: "${oneCart}" } },
  ]);
  t.ok(reads.includes("GET /carts/${oneCart}"));
  t.notMatch(JSON.stringify(journeys.map(({ steps }) => steps)), /purge|split/);
  t.match(linesOf(paths, "exploreCart", ["/carts/{id}/split"]), ["POST /carts", "split"]);
  t.strictSame(linesOf(paths, "exploreCart", ["/carts/{id}/checkout"]), [
    "POST /carts",
    "POST /carts/${oneCart}/checkout",
  ]);
});

t.test("routes that name their object in the body or the query", async (t) => {
  const parameters = [{ name: "team_id", in: "query", required: true, schema: text }];
  const { journeys, reads } = plan({
    "/team/new": post(object({ name: text }), object({ team_id: text })),
    "/team/invite": post(object({ team_id: text, email: text })),
    "/team/block": { post: { parameters } },
    "/team/info": { get: { parameters } },
  });

  t.has(journeys[0]?.steps, [
    { name: "newTeam", args: { name: "unique" }, value: "${body.team_id ?? body.id}" },
    { args: { email: "unique" }, body: { team_id: "${newTeam}" } },
    { http: "POST /team/block?team_id=${newTeam}" },
  ]);
  t.strictSame(reads, [{ http: "GET /team/info?team_id=${newTeam}" }]);
});

t.test("a route without an id acts only on what a user owns, and needs a read", async (t) => {
  const group = (prefix: string) => ({
    [prefix]: { get: {} },
    [`${prefix}/invite`]: post(stored()),
  });
  const users = { "/signup": post(account), "/login": post(account) };
  const others = { ...group("/teams"), ...group("/admin"), "/club/invite": post() };

  t.strictSame(
    plan({ ...users, ...others, ...group("/team") }).journeys.map(({ steps }) => steps[0]?.http),
    ["POST /team/invite"],
  );
  t.strictSame(plan(group("/team")).journeys, []);
});

t.test("the login is the form that returns a token or a cookie", async (t) => {
  const form = object({ username: text, kennwort: { ...text, format: "password" } });
  const others = { "/auth": post(account), "/shares": post(account, object({ id: integer })) };
  const cookie = { post: operation(form, undefined, { headers: { "Set-Cookie": {} } }) };
  const loginOf = (enter: object) => Object(plan({ ...others, "/enter": enter }).login.users).login;

  t.has(loginOf(post(form, object({ token: text }))), {
    http: "POST /enter",
    body: { kennwort: "${user.password}" },
    value: "${body.token}",
  });
  t.has(loginOf(cookie), { http: "POST /enter", value: undefined });
  t.has(loginOf(post(form)), { http: "POST /auth" });
});
