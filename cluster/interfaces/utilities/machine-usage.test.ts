import t from "tap";
import { cpuQuota } from "./machine-usage.ts";

t.test("both versions of cgroups limit the cores", async (t) => {
  const quotaIn = (files: Record<string, string>) => cpuQuota(t.testdir(files));

  t.equal(quotaIn({ "cpu.max": "150000 100000\n" }), 1.5);
  t.equal(quotaIn({ "cpu.max": "max 100000\n" }), Infinity);
  const period = { "cpu.cfs_period_us": "100000\n" };
  t.equal(cpuQuota(t.testdir({ cpu: { ...period, "cpu.cfs_quota_us": "50000\n" } })), 0.5);
  t.equal(cpuQuota(t.testdir({ cpu: { ...period, "cpu.cfs_quota_us": "-1\n" } })), Infinity);
});
