import t from "tap";
import { jobsByMachine } from "./jobs-by-machine.ts";

const gibibyte = 2 ** 30;

t.test("each node of parallel runs gets its own core and memory", async (t) => {
  const cases = [
    { nodes: 3, cores: 2, free: 20, jobs: 1 },
    { nodes: 3, cores: 8, free: 30, jobs: 2 },
    { nodes: 5, cores: 8, free: 30, jobs: 1 },
    { nodes: 3, cores: 16, free: 8, jobs: 2 },
    { nodes: 3, cores: 128, free: 500, jobs: 4 },
    { nodes: 9, cores: 1, free: 0.5, jobs: 1 },
  ];
  for (const { nodes, cores, free, jobs } of cases) {
    t.equal(jobsByMachine(nodes, { cores, freeBytes: free * gibibyte }), jobs, `${cores} cores`);
  }
});
