import t from "tap";
import { listSystemFiles } from "./shared-files.ts";

for (const [system, isMissing] of Object.entries({
  "image: [store, { build: . }]": true,
  "client: { image: { build: . } }": true,
  "{ image: store, env: { build: debug } }": false,
})) {
  t.test(`an older run lacks a build context only if it built an image: ${system}`, async (t) => {
    const contents = { systemFile: "system.yaml", variables: {}, hidden: {}, lacks: {} };
    const runDir = t.testdir({ "system.yaml": system, "system.json": JSON.stringify(contents) });
    t.equal(listSystemFiles(runDir, 1).omitted.has("system/BUILD_CONTEXT"), isMissing);
  });
}
