// Echoes. While n1 is still starting, n0 greets it. The argument says what n1 does before it responds to init.
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";

const [, , step] = process.argv;
const input = createInterface({ input: process.stdin });
let self = null;
let isGreeted = false;

const send = (dest, body, src = self) =>
  process.stdout.write(`${JSON.stringify({ src, dest, body })}\n`);

input.on("line", async (line) => {
  const { src, dest, body } = JSON.parse(line);
  isGreeted ||= src.startsWith("n");
  if (body.type.endsWith("_ok")) return;
  if (body.type === "init") {
    if (dest === "n1" && step === "sleeps") await setTimeout(100);
    self = dest;
    if (dest === "n0" && step === "sleeps")
      await setTimeout(10).then(() => send("n1", { type: "forwarded" }, src));
    if (dest === "n0" || step === "asks") send(dest === "n0" ? "n1" : "n0", { type: "hello" });
    if (dest === "n1" && step === "listens") await once(input, "line");
    if (step === "asks") await setTimeout(100).then(() => isGreeted || process.exit(1));
  }
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: isGreeted && body.echo });
});
