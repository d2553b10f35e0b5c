import { plainLink } from "../../cluster/interfaces/link-shape.ts";
import type { Fault, FaultContext, Observation } from "../fault.ts";
import { countedAt, isQuiet, probeCounters, sinceBefore } from "../probes/counter-probe.ts";
import { drawEntry, orListOf } from "../targets/draw-words.ts";
import { linkFault } from "./shared/link-fault.ts";
import { ifTooMild } from "./shared/too-mild.ts";

const rateDefault = "100kB/s";
/** `kb/s` is missing, because people write it for both bits and bytes. */
const ratePattern =
  "(?=[0-9.]*[1-9])([0-9]+(?:\\.[0-9]+)?) ?(?:([kKmMgG])(i?))?(B/s|Bps|bit/s|bit|bps)";
const title = "a bandwidth above 0, in bytes (100kB/s, 1MiB/s) or bits (10Mbit/s, 512kbps)";

/** When the limit of each instance began and ended, in nanoseconds. */
const periods = new WeakMap<FaultContext, { readonly fromNs: number; toNs?: number }>();

const onLinks = linkFault({
  name: "throttle-links",
  summary: "Limit the bandwidth between nodes",
  examples: ["{ fault: throttle-links, from: leader, rate: 100kB/s, every: 10s, for: 3s }"],
  mark: "degraded",
  parameters: {
    rate: {
      ...orListOf(title, {
        title,
        type: "string",
        pattern: `^${ratePattern}(\\.\\.${ratePattern})?$`,
      }),
      description: `The bandwidth of each link, or a range such as \`10kB/s..1MB/s\`. Use bytes (\`kB/s\`, \`KiB/s\`) or bits (\`kbit/s\`, \`kbps\`), where \`k\` is 1,000 and \`Ki\` is 1,024. \`kb/s\` is ambiguous and is rejected. Default: \`${rateDefault}\`.`,
    },
  },
  detail: { rate: { title, type: "string", pattern: `^${ratePattern}$` } },
  draw({ rate }, rng) {
    const drawn = drawEntry(rate, rng);
    const ends = (typeof drawn === "string" ? drawn : rateDefault).split("..");
    if (ends.length === 1) return { rate: ends.join("") };
    const [from = 1, to = 1] = ends.map(bytesPerSecond);
    return { rate: `${Math.round(from + ((to - from) * rng.int(0, 1000)) / 1000)}B/s` };
  },
  display: ({ rate = rateDefault }) => ({
    shape: `${rate}`,
    clause: `had links limited to ${rate}`,
  }),
  adviceIfIneffective: ifTooMild("Set a lower `rate`, or write larger values"),

  probe(context, instance, done) {
    const counted = { met: ["nsPerByte.met"], hit: ["nsPerByte.hit"] } as const;
    probeCounters(context, countedAt(instance), counted, (error, counts) => {
      const nowNs = context.clock.now();
      const { fromNs = nowNs, toNs = nowNs } = periods.get(context) ?? {};
      done(error, { counts, limitedNs: toNs - fromNs });
    });
  },

  judge({ detail: { rate = rateDefault }, effect: { degraded = [] } }, { before, during, after }) {
    const countsIn = ({ counts = {} }: Observation) => counts as Observation;
    const until = (end: Observation) =>
      sinceBefore({ before: countsIn(before), during: countsIn(end), after });
    const last = { ...during, ...after };
    const { met: bytes, hit } = until(last);
    const measured = Math.floor((bytes * 1e9) / Number(last["limitedNs"]) / degraded.length) || 0;
    return {
      effective: until(during).hit === 0 ? null : measured <= bytesPerSecond(rate),
      healed: isQuiet(countsIn(after)),
      evidence: () =>
        `the limit of ${rate} delayed ${hit} messages, and the average link delivered ${measured / 1000}kB/s`,
    };
  },
});

/**
 * Limits each link to the `nsPerByte` of its shape. That is not a rate, because overlapping shapes keep the highest value.
 * Excess traffic waits, and the heal releases it.
 *
 * A driver's limiter counts the messages that it delays by 20 ms or more in `nsPerByte.hit`. The receiving end, and not
 * the limiter, counts the bytes that arrive in `nsPerByte.met`, so a limiter that lets too much through is noticed.
 */
export const fault: Fault = {
  ...onLinks,
  inject(context, { effect: { degraded = [] }, detail: { rate = rateDefault } }, done) {
    periods.set(context, { fromNs: context.clock.now() });
    const nsPerByte = 1e9 / bytesPerSecond(rate);
    context.control.shapeLinks(degraded, { ...plainLink, nsPerByte }, done);
  },
  heal: (context, instance, done) =>
    onLinks.heal(context, instance, (error) => {
      const period = periods.get(context);
      if (period !== undefined && error === null) period.toNs ??= context.clock.now();
      done(error);
    }),
};

function bytesPerSecond(rate: unknown): number {
  const [, number, prefix = " ", binary, unit = ""] = new RegExp(ratePattern).exec(`${rate}`) ?? [];
  const scale = (binary ? 1024 : 1000) ** " kmg".indexOf(prefix.toLowerCase());
  return Math.ceil((Number(number) * scale) / (unit.startsWith("B") ? 1 : 8));
}
