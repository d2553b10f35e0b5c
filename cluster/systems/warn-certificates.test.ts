import t from "tap";
import { writeCertificates } from "./testing/write-certificates.ts";
import { warnCertificates } from "./warn-certificates.ts";

t.test("expired certificates in a system's folders are named", async (t) => {
  const folder = t.testdir({ "other.pem": "-----BEGIN CERTIFICATE-----\nnone" });
  writeCertificates(folder, "old.crt");
  const found = [...warnCertificates([{ path: folder }])];
  t.match(found, [{ path: ["tls"], message: /old\.crt expired on / }]);
  t.equal(found.length, 1);
  t.same([...warnCertificates([{ path: folder, files: ["good.pem"] }])], []);
});
