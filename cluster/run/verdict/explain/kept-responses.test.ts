import t from "tap";
import { addSecret } from "../../../interfaces/secrets/secrets.ts";
import { applicationRun } from "../../testing/application-run.ts";
import { RecentResponses, withResponses } from "./kept-responses.ts";

t.test("a check keeps only the responses to its anomalies' operations, masked", async (t) => {
  addSecret("kept-response-secret");
  const { load, failed } = applicationRun([]);
  const anomaly = failed([7]);
  const check = {
    checker: "c",
    verdict: "invalid",
    summary: "",
    anomalies: [anomaly],
    tookMs: 0,
  } as const;
  const text = '{"n":"kept-response-secret","access_token":"undeclared1"}';
  const f = String(load.ops.find(({ process }) => process === 7)?.f);
  const request = {
    origin: "http://n1:80",
    method: "POST",
    path: "/a?stale&api_key=undeclared2",
    headers: { "x-store-token": "undeclared3", cookie: "s=undeclared4", accept: "text/plain" },
    body: "n=kept-response-secret&password=undeclared5&title=a",
  };

  const [found] = withResponses([check], load.ops, [
    { process: 7, at: 0.6e9, f, status: 200, text: "an earlier call" },
    { process: 7, at: 0.705e9, f, status: 201, text, request },
    { process: 8, at: 0.705e9, f, status: 200, text: "another client" },
    { process: 7, at: 0.8e9, f, status: 200, text: "a later call" },
  ]);

  t.same(found?.responses, [
    {
      operation: anomaly.related[0],
      text: '201 {"n":"***","access_token":"***"}',
      request: {
        method: "POST",
        url: "http://n1:80/a?stale&api_key=***",
        headers: { "x-store-token": "***", cookie: "***", accept: "text/plain" },
        body: "n=***&password=***&title=a",
      },
    },
  ]);
});

t.test("long responses are cut, and the oldest are dropped", async (t) => {
  const recent = new RecentResponses(40_000);

  for (let at = 0; at < 10; at++)
    recent.add({ process: 0, at, f: "get", status: 200, text: "x".repeat(1e5) });

  t.same(
    recent.list().map(({ at }) => at),
    [6, 7, 8, 9],
  );
  t.ok(recent.list().every(({ text }) => text.length <= 8000));
});
