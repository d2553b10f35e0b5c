import { program } from "../../../../built-in/kvsrv/program.ts";
import { system } from "../../../../built-in/kvsrv/system.ts";
import { type Scenario, scenario } from "../scenario.ts";
import { type Found, KvLab } from "./kv-lab.ts";
import { memory } from "./kv-memory.ts";
import { checkCounts, PutLoop, runLoops } from "./put-loop.ts";

const openUnreliable = (seed: number): KvLab => open(seed, true);

/** Lab 2. */
export const kvServer: readonly Scenario[] = [
  scenario("2 ReliablePut", open, (lab) => {
    const client = lab.openClient();
    const expect = (got: unknown, expected: unknown): void => {
      const [a, b] = [JSON.stringify(got), JSON.stringify(expected)];
      if (a !== b) lab.fail(`got ${a}, expected ${b}`);
    };
    expect(lab.put(client, "k", "6.5840", 0), "ok");
    expect(lab.get(client, "k"), { value: "6.5840", version: 1 });
    expect(lab.put(client, "k", "6.5840", 0), "ErrVersion");
    expect(lab.put(client, "y", "6.5840", 1), "ErrNoKey");
    expect(lab.get(client, "y"), { value: null, version: 0 });
    lab.checkHistory();
  }),
  scenario("2 PutConcurrentReliable", open, (lab) => {
    const loops = Array.from({ length: 10 }, () => new PutLoop(lab, lab.openClient(), () => "k"));
    runLoops(lab, loops, 1000);
    checkCounts(lab, loops, ["k"], true);
    lab.checkHistory();
  }),
  memory,
  scenario("2 UnreliableNet", openUnreliable, (lab) => {
    const client = lab.openClient();
    let maybes = 0;
    for (let round = 0; round < 100; round++) {
      const value = `${round}`;
      let result = lab.put(client, "k", value, round);
      if (result !== "ok" && result !== "ErrMaybe") lab.fail(`put ${round} returned ${result}`);
      // No other client writes this key, so a put with ErrMaybe did succeed, and repeating it must be rejected.
      for (let again = 0; result === "ErrMaybe" && again < 20; again++) {
        maybes += 1;
        result = lab.put(client, "k", "again", round);
        if (result === "ok") lab.fail(`put ${round} was stored twice`);
      }
      if (result !== "ok" && result !== "ErrVersion") {
        lab.fail(`put ${round} returned ${result} again, expected ErrVersion`);
      }
      lab.expect(client, "k", value, round + 1);
    }
    if (maybes === 0) lab.fail("no ErrMaybe in a hundred rounds, expected at least one");
    lab.checkHistory();
  }),
  ...[1, 10].flatMap((clients) =>
    [false, true].map((isUnreliable) => ({
      name: `2 lock ${clients === 1 ? "OneClient" : "ManyClients"}${isUnreliable ? "Unreliable" : "Reliable"}`,
      run: (seed: number) => runLocks(seed, clients, isUnreliable),
    })),
  ),
];

function open(seed: number, isUnreliable = false): KvLab {
  return new KvLab({ system, program, nodeCount: 1, seed, isUnreliable });
}

/** For 2 s, clients take a lock, write their name to a key that must be empty, clear it after 10 ms and release the lock. */
function runLocks(seed: number, clients: number, isUnreliable: boolean): void {
  const lab = open(seed, isUnreliable);
  let taken = 0;
  let idle = 0;
  const live = (): void => {
    const locker = lab.openClient({ model: "mutex" });
    const client = lab.openClient();
    const write = (value: string, version: number, done: () => void): void => {
      client.call({ f: "put", key: "l0", value: { value, version } }, ({ type, error }) => {
        if (type !== "ok" && error !== "ErrMaybe") lab.fail(`the holder's put returned ${error}`);
        done();
      });
    };
    const cycle = (): void => {
      if (lab.world.now() >= 2e9) {
        idle += 1;
        return;
      }
      locker.call({ f: "acquire", key: "l" }, ({ type, error }) => {
        if (type !== "ok") lab.fail(`acquire returned ${type} ${error}`);
        taken += 1;
        client.call({ f: "get", key: "l0" }, (found) => {
          if (found.type !== "ok") lab.fail(`the holder's get returned ${found.error}`);
          const { value, version } = found.value as Found;
          if (value !== "") lab.fail(`${client.name} and ${value} both hold the lock`);
          write(client.name, version, () => {
            lab.world.after(10e6, () => write("", version + 1, release));
          });
        });
      });
    };
    const release = (): void => {
      locker.call({ f: "release", key: "l" }, ({ type, error }) => {
        if (type !== "ok") lab.fail(`release returned ${type} ${error}`);
        cycle();
      });
    };
    // The first client creates the key.
    client.call({ f: "put", key: "l0", value: { value: "", version: 0 } }, cycle);
  };
  for (let count = 0; count < clients; count++) live();
  if (!lab.until(() => idle === clients, 60_000)) lab.fail("a client is still waiting after 60 s");
  const expected = isUnreliable ? 1 : 10;
  if (taken < expected) lab.fail(`the lock was acquired ${taken} times, expected ${expected}`);
  lab.checkHistory();
}
