import t from "tap";
import { addSecret } from "../../../interfaces/secrets/secrets.ts";
import { listsNode } from "./member-control.ts";

t.test("a member is recognized by any name that is its own", async (t) => {
  addSecret("database");
  const places = {
    n1: { hostname: "one", aliases: ["database1", "db"] },
    n2: { hostname: "two", aliases: ["database2", "db"] },
  };
  const lists = (output: string) => listsNode(output, { node: "n1", ip: "10.0.0.1" }, places);

  for (const output of ["*n1", "http://one.local:80", "10.0.0.1:80", "***1 up"])
    t.ok(lists(output), output);
  for (const output of ["n10", "10.0.0.12", "***2 up", "cluster db: two"])
    t.notOk(lists(output), output);
});
