// A store of lists that logs its own clock offset, as evidence that does not come from Whitewater.
import { appendFileSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

let writesLeft = Infinity;

createServer(async (request, response) => {
  const file = `/tmp/key-${encodeURIComponent(request.url)}`;
  const value = await text(request);
  if (value !== "" && writesLeft-- > 0)
    appendFileSync(file, `,${JSON.stringify(JSON.parse(value).value)}`);
  response.setHeader("Content-Type", "application/json");
  response.end(`[${readFileSync(file, { flag: "a+" }).subarray(1)}]`);
}).listen(8080);

setInterval(() => {
  const offsetMs = Date.now() - performance.timeOrigin - performance.now();
  process.stdout.write(`offset ${Math.round(offsetMs / 1000)} s\n`);
}, 200);
