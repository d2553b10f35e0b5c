import t from "tap";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { parseRedisAddress } from "./redis-address.ts";

t.test("a Redis address is parsed, and displayed without its password", async (t) => {
  const plain = parseRedisAddress("redis://127.0.0.1");
  t.match(plain, { shown: "redis://127.0.0.1:6379", hasPassword: false });
  t.match(plain.options, { host: "127.0.0.1", port: 6379, db: 0 });

  const { shown, options } = parseRedisAddress("rediss://me:pass%40word%@[::1]:7000/2");
  t.equal(shown, "rediss://[::1]:7000/2");
  t.match(options, { host: "::1", port: 7000, db: 2, username: "me", tls: {} });
  t.equal(options.password, "pass%40word%", "a % that stands for itself is taken as written");
  t.equal(hideSecrets("it was pass%40word%"), "it was ***");
});

t.test("an invalid Redis address is rejected without revealing its password", async (t) => {
  for (const text of [
    "http://u:secret@host:6379",
    "u:secret@host",
    "redis://",
    "redis://host/name",
    "",
  ]) {
    t.throws(
      () => parseRedisAddress(text),
      { name: "InputError", message: /^(?!.*secret)--queue must be a Redis URL/s },
      text,
    );
  }
});
