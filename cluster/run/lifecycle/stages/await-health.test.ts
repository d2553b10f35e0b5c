import t from "tap";
import type { StatusProbe } from "../../../interfaces/system.ts";
import { createHostClock } from "../../../interfaces/utilities/host-clock.ts";
import { awaitHealth } from "./await-health.ts";

/** The error message for a two-node system that never becomes healthy. */
function told(probe: StatusProbe, isOurs: boolean): Promise<string> {
  return new Promise((resolve) => {
    awaitHealth(
      {
        nodes: ["n1", "n2"],
        system: { status: (_env, _node, _timeoutMs, done) => done(probe) },
        env: { clock: createHostClock(0), requester: { request: () => t.fail("asked") } },
        withinMs: 0,
        isOurs,
        giveUp: () => null,
      },
      (error) => resolve(error?.message ?? ""),
    );
  });
}

t.test(
  "the error for nodes that never become healthy names the system file keys to check",
  async (t) => {
    t.match(
      await told({ kind: "refused" }, false),
      /n1 refuses .*\n {2}Nothing listens on the `port`/,
    );
    const follower = { kind: "answers", status: { role: "follower" } } as const;
    t.match(
      await told(follower, false),
      /n2 is follower\n {2}`isLeader` .* was false for every node/,
    );
    t.match(
      await told({ kind: "silent" }, false),
      /n2 does not respond\n.*raise timeouts.start \(now 0s\)\.\n.*500ms .*raise timeouts.operation/,
    );
    t.match(
      await told({ kind: "refused" }, true),
      /n2 refuses connections$/,
      "our own have no file",
    );
  },
);
