const { createServer } = require("node:http");

/** Answers `/NAME/REF` with the result of `routes.NAME(REF)`, or with 404 if it has none. */
exports.serve = (routes) =>
  createServer(async (request, response) => {
    const [, name, ref] = request.url.split("/");
    response.setHeader("content-type", "application/json");
    try {
      const result = Object.hasOwn(routes, name) ? await routes[name](ref) : undefined;
      response.writeHead(result === undefined ? 404 : 200).end(JSON.stringify({ result }));
    } catch (error) {
      process.stdout.write(`${name} ${ref} failed: ${error.message}\n`);
      response.writeHead(500).end(JSON.stringify({ error: error.message }));
    }
  }).listen(8080);

exports.logError = (error) => process.stdout.write(`error event: ${error.message ?? error}\n`);
