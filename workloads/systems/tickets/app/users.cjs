const { createHmac, scryptSync } = require("node:crypto");
const { query } = require("./stores.cjs");

const hash = (name, password) => scryptSync(password, name, 32).toString("hex");
/** Both replicas accept a signed cookie. A real shop would keep the key out of its source. */
const signed = (name) => `${createHmac("sha256", "example").update(name).digest("hex")}.${name}`;
const unauthorized = (message) => Object.assign(new Error(message), { status: 401 });

exports.signUp = async (_id, { name, password }) => {
  await query("INSERT INTO users VALUES ($1, $2)", [name, hash(name, password)]);
  return { name };
};

exports.logIn = async (_id, { name, password }, { response }) => {
  const [user] = await query("SELECT hash FROM users WHERE name = $1", [name]);
  if (user?.hash !== hash(name, password)) throw unauthorized("wrong name or password");
  response.setHeader("Set-Cookie", `session=${signed(name)}; Path=/; HttpOnly; Secure`);
  return { name };
};

/** Wraps a route that needs a login. The route gets the user's name instead of the exchange. */
exports.forUser =
  (route) =>
  (id, body, { request }) => {
    const [, cookie, name = ""] = /session=(\w+\.(\w+))/.exec(request.headers.cookie) ?? [];
    if (cookie !== signed(name)) throw unauthorized("log in first");
    return route(id, body, name);
  };
