import t from "tap";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { readKeys } from "../../systems/testing/web-application.ts";

t.test("the steps of a shorter journey repeat those of the longest", async (t) => {
  const create = (name: string, kind: string) => ({
    name,
    http: `POST /${kind}`,
    value: `\${body.id}`,
  });
  const star = (name: string, of: string) => ({ name, http: `PUT /stars/\${${of}}` });
  const journeys = {
    short: [create("doc2", "docs"), star("star2", "doc2")],
    long: [create("doc", "docs"), star("star", "doc"), star("again", "doc")],
    other: [create("tag", "tags"), star("starTag", "tag")],
  };
  const { explorable } = systemFromFile(readKeys(t, { compose: "compose.yaml", journeys }));

  t.same(Object.fromEntries(explorable?.repeats ?? []), { doc2: "doc", star2: "star" });
});
