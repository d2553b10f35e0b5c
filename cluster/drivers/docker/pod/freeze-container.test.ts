import t from "tap";
import { freezeContainer } from "./freeze-container.ts";

/** A fake engine that first responds with these errors. */
function engine(...errors: string[]): { tries: number; pause(): Promise<void> } {
  return {
    tries: 0,
    async pause() {
      const error = errors[this.tries++];
      if (error !== undefined) throw new Error(error);
    },
  };
}

const busy = "OCI runtime pause failed: unable to freeze: unknown";

t.test("a container that could not be frozen in time is frozen at the next try", async (t) => {
  const one = engine(busy, "timeout of 10s reached waiting for the cgroup to freeze");
  await freezeContainer(() => one.pause());
  t.equal(one.tries, 3);
});

t.test(
  "other errors are thrown immediately, and a persistent timeout is thrown after the last try",
  async (t) => {
    const gone = engine("no such container");
    await t.rejects(
      freezeContainer(() => gone.pause()),
      /no such container/,
    );
    t.equal(gone.tries, 1);
    const stuck = engine(...Array.from({ length: 50 }, () => busy));
    await t.rejects(
      freezeContainer(() => stuck.pause()),
      /unable to freeze/,
    );
  },
);
