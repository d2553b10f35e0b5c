// Stands in for a payment provider, which charges once for each idempotency key.
const { appendFileSync, readFileSync } = require("node:fs");
const { serve } = require("./serve.cjs");

const ledger = "/tmp/charges";
const lines = readFileSync(ledger, { encoding: "utf8", flag: "a+" }).split("\n");
const keys = new Set(lines.map((line) => line.split("\t")[1]));

serve({
  "POST /charges": (_id, { ref, key }) => {
    if (keys.has(key)) return {};
    appendFileSync(ledger, `${ref}\t${key}\n`);
    keys.add(key);
    console.log(`charged ${ref}`);
    return {};
  },
});
