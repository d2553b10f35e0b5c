const { createServer } = require("node:http");
const { text } = require("node:stream/consumers");

/** Serves JSON. A route such as `GET /shows` gets the id after its path, and returns undefined for a 404. */
exports.serve = (routes) => {
  const all = { "GET /health": () => ({}), ...routes };
  createServer(async (request, response) => {
    const [, resource, id] = request.url.split("/");
    const body = await text(request).catch(() => "");
    response.setHeader("Content-Type", "application/json");
    try {
      const result = await all[`${request.method} /${resource}`]?.(id, body && JSON.parse(body));
      response.writeHead(result === undefined ? 404 : 200).end(JSON.stringify(result ?? {}));
    } catch ({ message }) {
      console.log(`${request.method} ${request.url} ${body} failed: ${message}`);
      response.writeHead(503).end(JSON.stringify({ error: message }));
    }
  }).listen(8080);
};
