import { join } from "node:path";
import t, { type Test } from "tap";
import { getImages } from "../campaign/get-images.ts";
import { planCell } from "../campaign/plan-campaign.ts";
import { dockerDriver } from "../drivers/docker/docker-driver.ts";
import type { Driver } from "../interfaces/control.ts";
import { ClusterError } from "../interfaces/errors.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { readCampaign } from "./read-campaign.ts";

// Tests how a campaign handles system files, without Docker.

const registries = await loadRegistries();
const systemText = `
system: store
image: [store:1.9, { packages: [store] }]
port: 80
model: kv
operations: { get: { http: GET / }, put: { http: PUT / } }
`;

function read(t: Test, text: string, asked: Parameters<typeof readCampaign>[2] = {}) {
  const folder = t.testdir({ "store.yaml": systemText });
  const named = { file: join(folder, "night.yaml"), text: `name: night\nseeds: 1..2\n${text}` };
  return readCampaign(named, registries, asked);
}

t.test("each system runs in each image, with the images paired for each seed", async (t) => {
  const found = await read(
    t,
    `workloads: [store.yaml, kv-contended]
images: [store:2.3, { packages: [store=2.4] }, { build: ./next }]
`,
  );
  const means = { driver: dockerDriver(), flags: {}, registries: found.registries };
  const { runs } = found.campaign;

  t.same(
    runs.map(({ workload, image, seed }) => `${seed} ${workload.subject} ${image?.name}`),
    [1, 2].flatMap((seed) => [
      `${seed} store store:2.3`,
      `${seed} store packages store=2.4`,
      `${seed} store build ./next`,
      `${seed} raft-kv undefined`,
    ]),
  );
  const [first, second, third] = runs.map((run) => planCell(run, means));
  t.match(first, { system: { deployment: { images: [{ name: "store:2.3" }] } } });
  t.match(first, {
    system: { source: { text: /^image: store:2\.3$/m } },
    repeat: / --image store:2\.3 /,
  });
  t.match(second, { system: { deployment: { images: [{ packages: ["store=2.4"] }] } } });
  t.match(second?.repeat, ` --image '{"packages":["store=2.4"]}' `);
  t.match(third, { system: { deployment: { images: [{ build: join(t.testdirName, "next") }] } } });
});

t.test("--image replaces the images of the system file and of the campaign", async (t) => {
  const text = "workloads: [search]\nsystems: [store.yaml]\nimages: [a, b]";
  const { campaign, registries } = await read(t, text, { image: { build: "next" } });
  const means = { driver: dockerDriver(), flags: {}, registries };
  t.match(
    campaign.runs.map((run) => planCell(run, means).system.deployment),
    [1, 2].map(() => ({ images: [{ build: join(process.cwd(), "next") }] })),
  );
  t.equal(campaign.runs.length, 2);
});

t.test(
  "images must be at least two, distinct, and for systems that the campaign tests",
  async (t) => {
    const refused = (text: string, message: RegExp) =>
      t.rejects(read(t, `workloads: [default]\nsystems: [store.yaml]\n${text}`), { message });

    await refused("images: [a]", /at least two different images, got a list of 1/);
    await refused("images: [a, a]", /"a" is listed twice/);
    await refused(
      "images: [a, [b, c]]",
      /images\[1\]: expected the name of an image, .*got a list/,
    );
    await t.rejects(read(t, "workloads: [kv-contended]\nimages: [a, b]"), {
      message: /night\.yaml:4:1: images: applies only to system files/,
    });
  },
);

t.test("a campaign that lacks an image ends before its first run", async (t) => {
  const asked: unknown[] = [];
  const driver: Driver = {
    ...dockerDriver(),
    async getImages({ images }, { onProgress }) {
      onProgress("reusing the base");
      asked.push(images);
      if (asked.length > 1) throw new ClusterError("E_IMAGE_MISSING", "there is no such image");
    },
  };
  const lines: string[] = [];
  const onProgress = (line: string): void => void lines.push(line);
  const progress = { signal: new AbortController().signal, onProgress };
  const get = async (text: string) => {
    const { campaign, registries: known } = await read(t, text);
    return getImages(campaign, { driver, registries: known }, progress);
  };

  const missing = { code: "E_IMAGE_MISSING" };
  await t.rejects(get("workloads: [store.yaml]\nimages: [a, b]"), missing);
  t.same(asked, [[{ name: "a" }], [{ name: "b" }]]);
  t.same(lines, ["reusing the base"], "a line that two images share is printed once");
  await t.rejects(get("workloads: [store.yaml]"), missing);
  await get("workloads: [store.yaml, kv-contended]");
});

t.test("a campaign accepts absolute paths", async (t) => {
  const file = join(t.testdir({ "store.yaml": systemText }), "store.yaml");
  const text = `name: paths\nseeds: [1]\nworkloads: [${file}]\nimages: [{ build: /src/next }, store:1]`;
  const { campaign } = await readCampaign({ file: "other/paths.yaml", text }, registries, {});
  t.match(campaign.runs, [
    { workload: { subject: "store" }, image: { source: '"/src/next"' } },
    {},
  ]);
});
