import { loadTransactions } from "../node/load-transactions.ts";
import { withFile } from "../node/read-operations.ts";
import type { Measured } from "./measure.ts";

/** Enough runs to warm up. */
const warmRuns = 10;

/** Reads and checks a file of transactions, first cold in this fresh process and then repeatedly. */
export function measureTransactions(path: string): Measured {
  const emptyBytes = process.memoryUsage().rss;
  const first = readAndCheck(path);
  const memoryMb = process.resourceUsage().maxRSS / 1024 - emptyBytes / 2 ** 20;
  let warmMs = Infinity;
  for (let run = 0; run < warmRuns; run++) warmMs = Math.min(warmMs, readAndCheck(path).tookMs);
  const { verdict, tookMs: coldMs, cpuMs: coldCpuMs } = first;
  return {
    ...{ engine: "transactions", verdict, isRight: verdict === "valid", coldMs, coldCpuMs },
    ...{ warmMs, eachMs: null, memoryMb, core: null },
  };
}

function readAndCheck(path: string): { verdict: string; tookMs: number; cpuMs: number } {
  const cpuBefore = process.cpuUsage();
  const startedAt = performance.now();
  const { verdict } = withFile(path, (fd) =>
    loadTransactions(fd, { format: "auto" }, () => {}),
  ).check({});
  const { user, system } = process.cpuUsage(cpuBefore);
  return { verdict, tookMs: performance.now() - startedAt, cpuMs: (user + system) / 1000 };
}
