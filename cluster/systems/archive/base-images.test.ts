import t from "tap";
import { baseImagesOf } from "./base-images.ts";

const source = {
  build: "/absent",
  args: { BASE: "local:1" },
  contexts: { shared: "/shared" },
};
const cases: readonly (readonly [dockerfile: string, ...images: string[]])[] = [
  ["ARG BASE=debian\nFROM $BASE AS One\nFROM one\nFROM scratch", "local:1"],
  [`ARG V="22" OS\r\nARG N=node:$V\r\n  from \\\r\n \${N}-\${OS:-slim}\r\n`, "node:22-slim"],
  ["ARG A=a\n# FROM old\nFROM $A\nARG A=b\nFROM $A", "a"],
  ["FROM a\nCOPY --from=0 x y\nCOPY --from=shared x y\nCOPY --link --from=b:2 x y", "a", "b:2"],
  ["FROM a:$TARGETARCH\nRUN python <<END\nfrom os import path\nEND", "a:$TARGETARCH"],
  ["\uFEFFFROM a\nRUN psql <<'END'\nselect 1\nfrom users\nEND\nFROM b", "a", "b"],
];

t.test("the images of a Dockerfile are those that the builder would look up", async (t) => {
  for (const [dockerfileInline, ...images] of cases)
    t.same(baseImagesOf({ ...source, dockerfileInline }), images, dockerfileInline);

  const contexts = { a: "docker-image://own:3" };
  t.same(baseImagesOf({ ...source, dockerfileInline: "FROM a", contexts }), ["own:3"]);
  t.equal(baseImagesOf(source), undefined);
});
