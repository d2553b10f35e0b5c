import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import t from "tap";
import { knownProtocols } from "./known-protocols.ts";
import { type Exchange, Replay, type TestAim } from "./testing/replay.ts";

// Each recording has a login, a read that finds nothing, a write, and the same read again.
const folder = new URL("testdata/exchanges/", import.meta.url);
const otherAim: TestAim = { name: "another call", fault: "reset-before" };

function recordingsOf(protocol: string): Exchange[] {
  return readdirSync(folder)
    .filter((file) => file.startsWith(`${protocol}-`))
    .map((file) =>
      readFileSync(new URL(file, folder), "utf8")
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line)),
    );
}

function bytesOf(exchange: Exchange) {
  const sent = { requests: "", responses: "" };
  for (const [side, text] of exchange) sent[side] += text;
  return sent;
}

function byteByByte(exchange: Exchange): Exchange {
  return exchange.flatMap(([side, text]) => [...text].map((byte) => [side, byte] as const));
}

for (const protocol of knownProtocols)
  t.test(`${protocol.name} keeps the contract`, async (t) => {
    const recordings = recordingsOf(protocol.name);
    t.ok(recordings.length > 0, "it has a recording");
    for (const exchange of recordings) {
      const sent = bytesOf(exchange);
      const log = new Replay().play(exchange).takeLog();
      const calls = log.calls.filter(({ kind }) => kind !== "upkeep");
      const [read = "", write = ""] = calls.map(({ name }) => name);
      const writeAt = exchange.findIndex(([, text]) => text.includes("private"));
      const play = (aim: TestAim) => new Replay(aim).play(byteByByte(exchange));

      const recognizers = knownProtocols.filter(({ opensWith, opening }) =>
        opening.test(sent[opensWith].slice(0, 16)),
      );
      t.same(recognizers, [protocol]);
      t.same(
        calls.map(({ name, kind, isEmpty, responseMarks }) => [name, kind, isEmpty, responseMarks]),
        [
          [read, "read", true, []],
          [write, "write", false, []],
          [read, "read", false, ["7300001"]],
        ],
      );
      t.notMatch(JSON.stringify(log), /private|hunter|7399999|[kv]73/, "no value leaves");

      t.doesNotThrow(() => {
        const longest = Math.max(...exchange.map(([, text]) => text.length));
        for (let at = 1; at < longest; at++) {
          const split = exchange.flatMap(
            ([side, text]): Exchange => [
              [side, text.slice(0, at)],
              [side, text.slice(at)],
            ],
          );
          const replay = new Replay(at % 2 ? otherAim : undefined).play(split);
          assert.equal(
            JSON.stringify([replay.passed, replay.takeLog()]),
            JSON.stringify([sent, log]),
          );
        }
      }, "no split changes the bytes or the calls");

      t.doesNotThrow(() => {
        for (const aim of [
          otherAim,
          { name: write, fault: "reset-after", occurrence: 2 } as const,
        ]) {
          const replay = new Replay(aim);
          for (const [at, part] of exchange.entries()) {
            replay.play([part]);
            if (exchange[at + 1]?.[0] !== part[0])
              assert.deepEqual(replay.passed, bytesOf(exchange.slice(0, at + 1)));
          }
        }
      }, "an aim withholds nothing that the other side waits for");

      for (const fault of [
        "reset-before",
        "reset-after",
        "close-after",
        "hold-before",
        "hold-after",
      ] as const) {
        const [action, when] = fault.split("-");
        const turn = exchange.findIndex(([side], at) => at > writeAt && side === "responses");
        const next = exchange.findIndex(([side], at) => at > turn && side === "requests");
        const played = when === "before" ? turn : next;
        const replay = new Replay({ name: write, fault }).play(
          byteByByte(exchange.slice(0, played)),
        );
        t.match(replay.takeLog().calls.at(-1), { name: write, hit: fault });
        t.equal(replay.passed.requests.includes("private"), when === "after", fault);
        const side = when === "after" ? "responses" : "requests";
        t.not(replay.passed[side], bytesOf(exchange.slice(0, played))[side]);
        t.equal(replay.cut ?? "hold", action);
        replay.armed?.disarm();
        if (action === "hold") t.same(replay.play(exchange.slice(played)).passed, sent);
      }

      for (const choice of [{ occurrence: 2 }, { skipsEmpty: true }, { marks: ["7300001"] }]) {
        const replay = play({ name: read, fault: "reset-after", ...choice });
        t.match(
          replay.takeLog().calls.at(-1),
          { hit: "reset-after", responseMarks: ["7300001"] },
          "the aim chooses the second read",
        );
      }

      const damage = fc.tuple(
        fc.nat(exchange.length - 1),
        fc.nat(200),
        fc.nat(4),
        fc.uint8Array({ maxLength: 8 }),
      );
      const passesGarbage = fc.property(
        fc.array(damage, { minLength: 1, maxLength: 3 }),
        fc.boolean(),
        (damages, isAimed) => {
          const damaged = [...exchange];
          for (const [index, offset, removed, added] of damages) {
            const [side, text] = damaged[index] ?? assert.fail();
            const at = offset % (text.length + 1);
            damaged[index] = [
              side,
              text.slice(0, at) + String.fromCharCode(...added) + text.slice(at + removed),
            ];
          }
          const replay = new Replay(isAimed ? otherAim : undefined).play(damaged).end();
          assert.deepEqual(replay.passed, bytesOf(damaged));
          for (const { name, text } of replay.takeLog().calls)
            assert(/^[^,]{1,80}$/.test(name) && text.length <= 200, name);
        },
      );
      await t.resolves(
        fc.assert(passesGarbage, { seed: 1, numRuns: 60 }),
        "garbage passes unchanged",
      );
    }
  });
