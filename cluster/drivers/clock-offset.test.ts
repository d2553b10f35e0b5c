import t from "tap";
import { ClockOffset, type ClockPing } from "./clock-offset.ts";

const msNs = 1e6;
const secondNs = 1e9;

/** A ping that takes `there` and `back` on its two legs, to a clock that is `aheadNs` ahead when it is read. */
function ping(
  sentNs: number,
  [there, back]: readonly [number, number],
  aheadNs: number,
): ClockPing {
  const readNs = sentNs + there;
  return { sentNs, receivedNs: readNs + back, theirsNs: readNs + aheadNs };
}

t.test("the fastest ping determines the offset of another clock and its error", (t) => {
  const offset = new ClockOffset();
  const ahead = -1_000 * secondNs;
  offset.add(ping(0, [40 * msNs, 0], ahead));
  offset.add(ping(50 * msNs, [0.1 * msNs, 0.3 * msNs], ahead));
  offset.add(ping(60 * msNs, [0, 90 * msNs], ahead));

  const { aheadNs, errorNs } = offset.at(50 * msNs);

  t.ok(Math.abs(aheadNs - ahead) <= errorNs);
  t.ok(errorNs < 0.25 * msNs, `half of its round trip, got ${errorNs} ns`);
  t.notOk(offset.isShared);
  t.end();
});

t.test("drift between pings is compensated, and the true offset is within the error", (t) => {
  const offset = new ClockOffset();
  const aheadAt = (oursNs: number): number => 5 * secondNs + oursNs * 100e-6;
  // Every third ping is slow in one direction only, which must not skew the estimate.
  for (let second = 0; second <= 60; second += 2) {
    const back = second % 3 === 0 ? 80 * msNs : 0.2 * msNs;
    offset.add(ping(second * secondNs, [0.2 * msNs, back], aheadAt(second * secondNs)));
  }

  for (let second = 0; second <= 60; second += 0.7) {
    const { aheadNs, errorNs } = offset.at(second * secondNs);
    const wrongNs = Math.abs(aheadNs - aheadAt(second * secondNs));
    t.ok(wrongNs <= errorNs, `${second} s: ${wrongNs} of ${errorNs} ns`);
    t.ok(errorNs <= offset.errorNs);
  }
  t.ok(offset.errorNs < 3 * msNs, `got ${offset.errorNs} ns`);
  t.end();
});

t.test("a shared clock is exact, however slow the responses are", (t) => {
  const offset = new ClockOffset();
  offset.add(ping(0, [7 * msNs, 90 * msNs], 0));
  offset.add(ping(secondNs, [300 * msNs, 1 * msNs], 0));

  t.ok(offset.isShared);
  t.same(offset.at(3 * secondNs), { aheadNs: 0, errorNs: 0 });
  t.equal(offset.errorNs, 0);
  t.end();
});
