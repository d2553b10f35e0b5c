import t from "tap";
import type { Engine } from "./engine.ts";
import { inTurn, pauseBetweenCommands } from "./exec-turns.ts";

t.test(
  "a pause waits for a command that is starting, and a new command for the pause",
  async (t) => {
    const events: string[] = [];
    let looks = 0;
    const inspectExec = async () => {
      events.push(++looks < 3 ? "starting" : "running");
      return { Pid: looks < 3 ? 0 : 42, ExitCode: null };
    };
    const engine = { getExec: () => ({ inspect: inspectExec }) } as unknown as Engine;
    const container = {
      id: "a",
      inspect: async () => ({ ExecIDs: ["e"], State: { StartedAt: "" }, Config: {} }),
      pause: async () => events.push("pause"),
    } as unknown as ReturnType<Engine["getContainer"]>;
    await Promise.all([
      pauseBetweenCommands(engine, container),
      inTurn(container, async () => events.push("next command")),
    ]);

    t.same(events, ["starting", "starting", "running", "pause", "next command"]);
  },
);
