import t from "tap";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { ConnectionTrap } from "./connection-trap.ts";

const message = { ports: "1:2", opens: false, closes: false, hasData: true, endsMessage: true };
const hold = { side: "responses", action: "hold", passMax: 7 } as const;

t.test("connections stall at every step of a transaction", async (t) => {
  const rng = createRng(1);
  const trap = new ConnectionTrap(hold, () => rng.int(0, 999) / 1000);
  const passed = Array.from({ length: 100 }, (_, port) => {
    let count = 0;
    while (trap.decide({ ...message, ports: `${port}:2` }, 0) === "pass") count++;
    return count;
  });
  t.same([...new Set(passed)].sort(), [0, 1, 2, 3, 4, 5, 6, 7]);
});

t.test("a quiet edge is hit without using up its passes", async (t) => {
  const trap = new ConnectionTrap(hold, () => 0.99);
  t.equal(trap.decide(message, 0), "pass");
  t.equal(trap.decide(message, 600), "hold");
  t.equal(trap.decide({ ...message, hasData: false }, 600), "pass", "acknowledgements arrive");
  t.equal(trap.decide({ ...message, ports: "3:2" }, 600), "pass", "a retry can get through");
});
