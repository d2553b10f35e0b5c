import t from "tap";
import { checkSystem } from "../system-from-file.ts";
import { listen } from "../testing/etag-store.ts";
import { read } from "../testing/open-lookups.ts";

t.test("no operation comes between the steps of a journey", async (t) => {
  const sent: unknown[] = [];
  const port = await listen(t, ({ url }, response) => {
    sent.push(url);
    response.end();
  });
  const steps = ["open", "edit", "pay"].map((name) => ({
    name,
    args: { id: "unique" },
    http: `POST /${name}`,
  }));
  const remove = { args: { id: { from: "open.id" } }, http: "POST /remove" };

  await checkSystem({
    system: read(t, { remove }, { journeys: { order: steps } }),
    env: { addresses: { n1: { host: "127.0.0.1", port } } } as never,
    nodes: ["n1"],
    signal: new AbortController().signal,
    sendsCustomWrites: true,
  });

  t.strictSame(sent, ["/open", "/edit", "/pay", "/remove"]);
});
