import { ClockOffset } from "../../clock-offset.ts";
import type { Agent } from "./agent-client.ts";

/** The monotonic clock of the Docker host. It differs from the local one with Docker Desktop, for example. */
export type EngineClock = {
  /** Converts a local time to the Docker host's clock with the current estimate, in nanoseconds. */
  theirs(oursNs: number): number;
  /** Measures the offset again. Rejects with E_AGENT. */
  ask(): Promise<void>;
  /** Converts to the local clock the lines that begin with `{"mono":` and nanoseconds since `originNs`. */
  correct(lines: Buffer): Buffer;
  /** The maximum error of corrected times; 0 if both sides share a clock. */
  errorNs(): number;
  close(): void;
};

const askEveryMs = 2_000;
const pingsAtOnce = 5;

/** Compares the clocks through an agent, now and periodically. Pass `theirs(originNs)` to nodes as the run's start. */
export async function openEngineClock(agent: Agent, originNs: number): Promise<EngineClock> {
  const offset = new ClockOffset();
  const now = (): number => Number(process.hrtime.bigint());

  async function ask(): Promise<void> {
    for (let count = 0; count < pingsAtOnce; count++) {
      const sentNs = now();
      const { monoNs: theirsNs } = await agent.ask("time", {});
      offset.add({ sentNs, receivedNs: now(), theirsNs });
    }
  }

  await ask();
  const { aheadNs } = offset.at(now());
  // A missing agent is detected when it is next needed.
  const timer = setInterval(() => void ask().catch(() => undefined), askEveryMs).unref();
  return {
    ask,
    theirs: (oursNs) => oursNs + aheadNs,
    correct(lines) {
      if (offset.isShared) return lines;
      const text = lines.toString("latin1").replace(/\{"mono":(-?\d+)/g, (_, mono) => {
        const drifted = offset.at(originNs + Number(mono)).aheadNs - aheadNs;
        return `{"mono":${Number(mono) - drifted}`;
      });
      return Buffer.from(text, "latin1");
    },
    errorNs: () => offset.errorNs,
    close: () => clearInterval(timer),
  };
}
