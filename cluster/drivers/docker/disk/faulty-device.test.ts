import t from "tap";
import { plainDisk } from "../../../interfaces/disks.ts";
import { FaultyDevice } from "./faulty-device.ts";

/** The first 4096 bytes are reserved. */
function setUp() {
  const bytes = Buffer.alloc(2 ** 23);
  const device = new FaultyDevice({
    read: (offset, length) => bytes.subarray(offset, offset + length),
    write: (offset, data) => void data.copy(bytes, offset),
    isReserved: (offset) => offset < 4096,
  });
  const sectors = (from: number, count: number) =>
    Array.from({ length: count }, (_, at) => bytes[from + at * 512]).join("");
  return { device, sectors };
}

const ones = (sectors: number) => Buffer.alloc(sectors * 512, 1);

t.test("only the n-th write fails, and writes to the journal do not count", async (t) => {
  const { device, sectors } = setUp();
  device.setShape({ ...plainDisk, writeErrorPermille: 1000, errorAt: 2 }, 1);
  const results = [0, 4096, 0, 4608, 5120].map((offset) => device.write(offset, ones(1)));
  t.same(results, [true, true, true, false, true]);
  t.equal(sectors(4096, 3), "101");
  t.same(device.counters, { writesShaped: 3, writeErrors: 1 });
  t.equal(device.flush(), 0);
});

t.test("errors follow their probability, and end with the shape", async (t) => {
  const { device } = setUp();
  device.setShape({ ...plainDisk, flushErrorPermille: 200, readErrorPermille: 1000, slowMs: 7 }, 1);
  const flushes = Array.from({ length: 1000 }, () => device.flush());
  const failed = flushes.filter((delay) => delay === null).length;
  t.ok(failed > 150 && failed < 250);
  t.same(new Set(flushes), new Set([null, 7]));
  t.equal(device.read(4096, 512), null);
  t.match(device.counters, { flushErrors: failed, writesSlowed: 1000 - failed, readErrors: 1 });
  device.setShape(null, 0);
  t.same([device.flush(), device.read(4096, 512)?.length], [0, 512]);
});

t.test("a tear loses sectors, and no request succeeds from the next flush on", async (t) => {
  const { device, sectors } = setUp();
  device.tear("torn", 1);
  t.ok(device.write(0, ones(8)) && device.write(4096, ones(64)));
  t.same([device.flush(), device.read(0, 512), device.write(40960, ones(1))], [null, null, false]);
  t.equal(sectors(0, 8), "11111111");
  t.match(sectors(4096, 64), /01.*10|10.*01/);
  const kept = sectors(4096, 65).replaceAll("0", "").length;
  t.same(device.powerOn(), { kept, lost: 64 - kept });
  t.equal(device.flush(), 0);
});

t.test("a prefix keeps the oldest sectors", async (t) => {
  const lengths = new Set<number>();
  for (let seed = 0; seed < 10; seed++) {
    const { device, sectors } = setUp();
    device.tear("prefix", seed);
    device.write(4096, ones(5000));
    const { kept } = device.powerOn();
    t.equal(sectors(4096, 5000), "1".repeat(kept).padEnd(5000, "0"));
    lengths.add(kept);
  }
  t.ok(lengths.size > 3);
});
