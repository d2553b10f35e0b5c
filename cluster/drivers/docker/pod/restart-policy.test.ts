import t from "tap";
import { nextRestart, noRestarts } from "./restart-policy.ts";

const always = { name: "worker", restarts: "always", restartsMax: null } as const;

t.test("a policy covers the same exits as in Docker", async (t) => {
  const after = (policy: object, status: number, count = 0) =>
    nextRestart({ ...always, ...policy }, { ...noRestarts, count }, { status, ranMs: 0 });
  const twice = { restarts: "on-failure", restartsMax: 2 };

  t.has(after({}, 0), { count: 1 });
  t.has(after(twice, 1, 1), { count: 2 });
  t.match(after(twice, 1, 2), /worker has reached the limit of its `restart`/);
  t.match(after(twice, 0), /set services.worker.job/);
  t.match(after({ restarts: "never" }, 1), /worker has no `restart` policy/);
});

t.test("the pause doubles up to a limit, and a stable process resets it", async (t) => {
  const after = (pauseMs: number, ranMs: number) =>
    nextRestart(always, { count: 0, pauseMs }, { status: 1, ranMs });

  t.has(after(0, 5), { pauseMs: 100 });
  t.has(after(100, 5), { pauseMs: 200 });
  t.has(after(1600, 5), { pauseMs: 2000 });
  t.has(after(1600, 10_000), { pauseMs: 100 });
});
