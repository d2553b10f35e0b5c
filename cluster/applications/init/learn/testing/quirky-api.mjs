// An application that differs from its description. Any unknown first segment is an ordinary collection.
import { createServer } from "node:http";

const token = "SessionTokenWithoutDigits";
const objects = new Map();
let count = 0;
let requestsUntilRouted = 10;

/** With `losesNext`, the next write is acknowledged and has no effect. */
export const faults = { losesNext: false };

const listAt = (path) =>
  [...objects].flatMap(([key, one]) => (key === `${path}/${one.uid}` ? one : []));

function create(path, body, store) {
  if (Array.isArray(body)) return [400, "one at a time"];
  if (path === "/pins" && !objects.has(`/notes/${body.note_uid}`))
    return [422, "note_uid is unknown"];
  if (path === "/shapes" && !body.radius) return [400, "not round"];
  if (path === "/stones" && !body.weight) return [400, "`weight` is required"];
  if (path === "/vaults") return [400, `sealed for ${token} and ${process.env.API_PASSWORD}`];
  if (path === "/latest") for (const { uid } of listAt(path)) store.delete(`${path}/${uid}`);
  const object = { ...body, id: 1, uid: `u${++count}`, closed: false };
  store.set(`${path}/${object.uid}`, object);
  return [201, object];
}

function respond({ method, url, headers }, body) {
  const [, kind, id, action] = url.split("/");
  if (requestsUntilRouted-- > 0) return [404, "no route yet"];
  if (kind === "login")
    return body.password === process.env.API_PASSWORD
      ? [200, { ticket: token }]
      : [401, "wrong account"];
  if (headers.authorization !== `Token ${token}`) return [401, "log in"];
  if (kind === "echoes") return [200, { name: id }];
  const store = faults.losesNext ? new Map() : objects;
  faults.losesNext = false;
  if (!id || action === "tags")
    return method === "GET" ? [200, listAt(url).slice(0, 50)] : create(url, body, store);
  const key = `/${kind}/${id}`;
  const object = objects.get(action && method === "DELETE" ? url : key);
  if (!object) return [404, "not found"];
  if (method === "PATCH" && object.closed) return [409, "closed"];
  if (method === "DELETE") store.delete(url);
  else if (action === "close") store.set(key, { ...object, closed: true });
  else if (action === "print") store.set(key, { ...object, job: "queued" });
  else if (method !== "GET" && kind !== "stones") store.set(key, { ...object, ...body });
  return [200, { ...object, ...body }];
}

export const server = createServer(async (request, response) => {
  const text = Buffer.concat(await request.toArray()).toString();
  const [status, outcome] = respond(request, JSON.parse(text || "{}"));
  const end = () => response.writeHead(status).end(JSON.stringify({ outcome }));
  if (process.env.DELAY_MS) setTimeout(end, Number(process.env.DELAY_MS));
  else end();
}).listen(process.env.QUIRKY_PORT ?? 0, process.env.QUIRKY_PORT ? "0.0.0.0" : "127.0.0.1");
