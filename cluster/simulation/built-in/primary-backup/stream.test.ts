import t from "tap";
import type { NodeEnv } from "../../../interfaces/node-env.ts";
import { Stream } from "./stream.ts";

// Otherwise, a follower that lost the new state becomes the backup with a gap that no retransmission fills.
t.test("an acknowledgement of an earlier state does not confirm a newer one", async (t) => {
  const env = { network: { send: () => undefined } } as unknown as NodeEnv;
  const view = { number: 3, primary: "n2", backup: null, since: 1 };
  const stream = new Stream(env, "n3", { view, index: 1028, state: "" }, 0);
  stream.confirm(867, 5, 10);
  t.same([stream.received, stream.heardMs], [-1, 0]);
  stream.confirm(1028, 15, 20);
  t.same([stream.received, stream.heardMs], [1028, 20]);
});
