import t from "tap";
import { inheritedAddresses } from "./inherited-addresses.ts";

const folder = t.testdir({
  ".git": {},
  ".env": "OLD_CACHE=redis://localhost\nOLD_HOST=ann:hunter2@mail.invalid",
});
const found = (name: string, url = "") =>
  inheritedAddresses(folder, { CACHE: url }).find(({ text }) => text.startsWith(name));

t.test("a URL without a path names another database if the test avoids the default", async (t) => {
  const other = (path: string) =>
    found("OLD_CACHE", `redis://\${addresses.db}${path}`)?.otherDatabase;

  t.same(other("/5"), { host: "localhost", port: 6379 });
  t.equal(other(""), null);
  t.equal(other("/0"), null);
});

t.test("a listed host has no login", async (t) => {
  t.equal(found("OLD_HOST")?.text, "OLD_HOST in .env: mail.invalid");
});
