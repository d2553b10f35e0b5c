import Docker from "dockerode";
import t from "tap";
import { limitHeavyCalls } from "./limit-heavy-calls.ts";

t.test("starts wait for their turn, also after a failure, and kills do not", async (t) => {
  const docker = new Docker();
  const sent: (() => void)[] = [];
  docker.modem.dial = (_, done) => void sent.push(() => done?.(new Error("failed"), null));
  limitHeavyCalls(docker);
  const container = docker.getContainer("c");

  const starts = Promise.allSettled(Array.from({ length: 50 }, () => container.start()));
  t.equal(sent.length, 8);
  container.kill(() => undefined);
  t.equal(sent.length, 9);
  for (const respond of sent) respond();
  t.equal((await starts).length, 50);
});
