const { createServer } = require("node:http");
const { text } = require("node:stream/consumers");

/**
 * Serves JSON. A route such as `POST /carts/checkout` gets the id from `/carts/7/checkout`, the body and the exchange.
 * It returns undefined for a 404, and throws an error with a `status` to refuse the request.
 */
exports.serve = (routes) => {
  const all = { "GET /health": () => ({}), ...routes };
  createServer(async (request, response) => {
    const [, resource, id, ...action] = request.url.split("/");
    const route = all[`${request.method} /${[resource, ...action].join("/")}`];
    const body = await text(request).catch(() => "");
    response.setHeader("Content-Type", "application/json");
    try {
      const result = await route?.(id, body && JSON.parse(body), { request, response });
      response.writeHead(result === undefined ? 404 : 200).end(JSON.stringify(result ?? {}));
    } catch ({ message, status = 503 }) {
      console.log(`${request.method} ${request.url} failed: ${message}`);
      response.writeHead(status).end(JSON.stringify({ error: message }));
    }
  }).listen(8080);
};
