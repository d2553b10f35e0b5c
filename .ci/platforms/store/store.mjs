// A store of lists that logs its own clock offset, as evidence that does not come from Whitewater.
import { appendFileSync, readFileSync } from "node:fs";
import { createServer, request as send } from "node:http";
import { text } from "node:stream/consumers";

const [folder = "/tmp", node = "n1"] = process.argv.slice(2);
let writesLeft = Infinity;

/** Only n1 has data, so the requests to other nodes cross a link. */
function forward(request, response) {
  const onward = send({ host: "n1", port: 8080, path: request.url, method: request.method });
  onward.on("response", (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers)));
  request.pipe(onward).on("error", () => response.destroy());
}

createServer(async (request, response) => {
  if (node !== "n1") return forward(request, response);
  const file = `${folder}/key-${encodeURIComponent(request.url)}`;
  const value = await text(request);
  if (value !== "" && writesLeft-- > 0)
    appendFileSync(file, `,${JSON.stringify(JSON.parse(value).value)}`, { flag: "as" });
  response.setHeader("Content-Type", "application/json");
  response.end(`[${readFileSync(file, { flag: "a+" }).subarray(1)}]`);
}).listen(8080);

setInterval(() => {
  const offsetMs = Date.now() - performance.timeOrigin - performance.now();
  process.stdout.write(`offset ${Math.round(offsetMs / 1000)} s\n`);
}, 200);
