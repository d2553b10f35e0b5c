import t from "tap";
import { documentStore, exploreGenerated } from "../testing/survey.ts";

const users = { signUp: { http: "POST /users", body: { name: `\${user.name}` } } };
const given = { bug: "", onConflict: "waits", list: "paged", index: "", work: "at once" } as const;

t.test("an exploration waits for a limit on logins, up to `timeouts.start`", async (t) => {
  const system = documentStore(t, { users, timeouts: { drain: "5s", start: "70s" } });

  /** Each twelfth login starts a time in which all get status 429. */
  function resultWith(limitMs: number) {
    let [count, untilMs] = [0, 0];
    return exploreGenerated(system, 1, { ...given, only: ["rename+edit"] }, (options) => ({
      openClient: (...place) => ({
        close: () => undefined,
        invoke(call, done) {
          if (!call.onlyLogsIn) return options.openClient(...place).invoke(call, done);
          const nowMs = options.clock.wallMs();
          if (nowMs < untilMs) return done({ type: "fail", error: "429", isLimited: true });
          if (++count % 12 === 0) untilMs = nowMs + limitMs;
          done({ type: "ok", value: `user${call.user}xabcdef` });
        },
      }),
    })).result;
  }

  t.equal(resultWith(60_000).verdict, "valid");
  t.match(resultWith(Infinity), { verdict: "unknown", summary: "Turn off the limit on logins" });
});
