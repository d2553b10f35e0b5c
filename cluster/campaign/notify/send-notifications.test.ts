import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import t, { type Test } from "tap";
import type { CampaignResult, CampaignRun } from "../../../reports/campaign/campaign.ts";
import { summaryOf } from "../../../reports/campaign/campaign-summary.ts";
import { campaignMessage, slackMessage } from "../../../reports/exports/campaign-message.ts";
import { syntheticCampaign } from "../../../reports/testing/synthetic-campaign.ts";
import { fillAddresses } from "./fill-addresses.ts";
import { postJson } from "./post-json.ts";
import { sendNotifications } from "./send-notifications.ts";

type RunListener = { path: string; headers: IncomingHttpHeaders; body: unknown };

/** A server that records requests, and responds with these statuses in order and then with 200. */
async function listen(t: Test, ...statuses: number[]) {
  const heard: RunListener[] = [];
  const redirect = { location: "/moved" };
  const server = createServer(async (request, response) => {
    let text = "";
    for await (const chunk of request) text += chunk;
    const { url = "", headers } = request;
    heard.push({ path: url, headers, body: JSON.parse(text || "null") });
    response.writeHead(statuses.shift() ?? 200, redirect).end("OK");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const close = (): void => void server.close();
  t.teardown(close);
  return { heard, host: `127.0.0.1:${port}`, close, redirect };
}

const { signal } = new AbortController();
const first = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const second = { ...first, startedAt: "2026-12-02T12:00:00.000Z" };

async function tell(
  addresses: Parameters<typeof fillAddresses>[0],
  { secret = "", result = first, earlier = [] as CampaignResult[] } = {},
): Promise<string[]> {
  const warnings: string[] = [];
  const onWarning = (line: string): number => warnings.push(line);
  const filled = fillAddresses(addresses, { SECRET: secret }, onWarning);
  const executed = {
    result,
    folder: "/runs/night 2",
    earlier: earlier.map((one) => summaryOf(one, "../")),
  };
  await sendNotifications(filled, executed, { signal, onWarning, waitsMs: [1, 1] });
  return warnings;
}

t.test("each address is notified in its own format, with the new findings", async (t) => {
  const { heard, host } = await listen(t);
  const addresses = {
    ping: `http://${host}/\${secret.SECRET}`,
    slack: `http://me:pass%40word@${host}/slack`,
    json: `http://${host}/json`,
  };

  t.same(await tell(addresses, { secret: "uuid" }), []);

  const at = (path: string) => heard.find((one) => one.path === path);
  t.match(at("/uuid")?.body, { campaign: "nightly", verdict: "invalid", sentence: /invalid/ });
  t.match(at("/json")?.body, {
    findings: [{ sentence: String, run: /with M28, seed 1/, repeat: /whitewater run/ }],
  });
  t.match(at("/slack")?.body, { text: /^\*Action needed: 1 new finding.*\nnightly: .*\n• new: / });
  const login = Buffer.from("me:pass@word").toString("base64");
  t.equal(at("/slack")?.headers.authorization, `Basic ${login}`);

  heard.length = 0;
  await tell({ json: addresses.json }, { result: second, earlier: [first] });
  t.match(heard, [{ body: { verdict: "invalid", findings: [] } }], "known findings are not new");
});

t.test("a notification links to the report", async (t) => {
  const { heard, host } = await listen(t);
  const reportUrl = `http://${host}/\${env.SECRET}/\${folder}/index.html?a=1&b=\${folder}`;

  await tell(
    { slack: `http://${host}/slack`, json: `http://${host}/json`, reportUrl },
    { secret: "7" },
  );

  const link = `http://${host}/7/night%202/index.html?a=1&b=night%202`;
  t.match(
    heard.sort((a, b) => a.path.localeCompare(b.path)),
    [
      { body: { reportUrl: link } },
      { body: { text: `<${link.replace("&", "&amp;")}|Open the report>` } },
    ],
  );
  t.equal(heard.length, 2, "nothing is posted to the report's URL");
});

t.test("a finding is announced as gone only after enough runs of the same system", async (t) => {
  const found = first.runs.find(({ verdict }) => verdict === "invalid") as CampaignRun;
  const before = [summaryOf({ ...first, runs: [found, found] }, "../")];
  const after = (count: number, change: Partial<CampaignRun> = {}, more = {}) => {
    const runs = Array.from({ length: count }, () => ({
      ...found,
      verdict: "valid" as const,
      ...change,
    }));
    return campaignMessage({ ...second, runs, ...more }, before);
  };

  t.match(
    slackMessage(after(9)).text,
    /• gone: .*M28.* \(not seen in 9 valid runs since 2026-12-01\)/,
  );
  t.match(after(9, { image: "v2" }).gone, [{ validRuns: 9, lastSeenAt: first.startedAt }]);
  t.same(after(1).gone, [], "too few runs");
  t.same(after(9, { verdict: "vacuous" }).gone, []);
  t.same(after(9, { bug: null }).gone, [], "the planted bug was not tested again");
  t.same(after(9, {}, { canaries: [{ name: "M20", runs: [] }] }).gone, [], "a missed canary");
});

t.test("text from a history cannot trigger a Slack mention", async (t) => {
  const { heard, host } = await listen(t);
  const text = "<!channel> & more";
  const result = syntheticCampaign({ startedAt: first.startedAt, seeds: 1, text });

  await tell({ slack: `http://${host}/` }, { result });

  t.notMatch(JSON.stringify(heard[0]?.body), "<!channel>");
  t.match(JSON.stringify(heard[0]?.body), "&lt;!channel&gt; &amp; more");
});

t.test("a temporary failure is retried, and a rejection is reported", async (t) => {
  const troubled = await listen(t, 503, 429);
  t.same(await tell({ ping: `http://${troubled.host}/` }), []);
  t.equal(troubled.heard.length, 3);

  const refusing = await listen(t, 404);
  const warnings = await tell({ ping: `http://${refusing.host}/secret` });
  t.match(warnings, [/^ping failed: .* status 404/]);
  t.equal(refusing.heard.length, 1);
});

t.test("no warning contains an address", async (t) => {
  const gone = await listen(t);
  gone.close();
  const secret = `http://${gone.host}/token`;
  const warnings = [
    ...(await tell({ json: `\${secret.SECRET}` }, { secret })),
    ...(await tell({ json: `\${secret.SECRET}` }, { secret: "token" })),
    ...(await tell({ json: `\${secret.SECRET}` })),
  ];
  t.match(warnings, [
    /^notify\.json failed: no response \(\w+\)/,
    /^notify\.json is disabled: its URL must/,
    /^notify\.json is disabled: set SECRET in/,
  ]);
  t.notMatch(warnings.join(), "token");
});

t.test("a campaign that proved nothing sends no ping", async (t) => {
  const { heard, host } = await listen(t);
  const blind = { ...first, canaries: [{ name: "M28", runs: [] }] };
  for (const result of [{ ...first, runs: [] }, blind]) {
    t.match(await tell({ ping: `http://${host}/` }, { result }), [/ping was not sent/]);
  }
  t.same(heard, []);
});

t.test("a redirect counts as delivered only if it keeps the request body", async (t) => {
  const post = (host: string): Promise<void> =>
    postJson(new URL(`http://${host}/`), { a: 1 }, { signal, waitsMs: [1] });
  for (const status of [301, 302, 303]) {
    const { heard, host } = await listen(t, status);
    await t.rejects(post(host), new RegExp(`status ${status}.*final URL`));
    t.equal(heard.length, 1);
  }
  for (const status of [307, 308]) {
    const { heard, host } = await listen(t, status);
    await post(host);
    t.match(heard[1], { path: "/moved", body: { a: 1 } });
  }
  const loop = await listen(t, ...Array.from({ length: 30 }, () => 307));
  await t.rejects(post(loop.host), /status 307.*final URL/);
});

t.test("a redirect to another origin does not receive the credentials", async (t) => {
  const target = await listen(t);
  const origin = await listen(t, 308);
  origin.redirect.location = `http://${target.host}/`;
  await postJson(new URL(`http://me:secret@${origin.host}/`), { a: 1 }, { signal });
  t.ok(origin.heard[0]?.headers.authorization);
  t.match(target.heard, [{ body: { a: 1 }, headers: { authorization: undefined } }]);
});

t.test("a failed request mentions a proxy that Node.js ignores", async (t) => {
  const { host, close } = await listen(t);
  close();
  const post = (): Promise<void> =>
    postJson(new URL(`https://${host}/`), {}, { signal, waitsMs: [] });
  t.intercept(process, "env", { value: { HTTPS_PROXY: `http://${host}` } });
  await t.rejects(post(), /HTTPS_PROXY.*NODE_USE_ENV_PROXY=1/);
  delete process.env["HTTPS_PROXY"];
  await t.rejects(post(), /\(ECONNREFUSED\)$/);
});
