import { execFileSync } from "node:child_process";
import t from "tap";
import { warnCertificates } from "./warn-certificates.ts";

t.test("expired certificates in a system's folders are named", async (t) => {
  const folder = t.testdir({ "other.pem": "-----BEGIN CERTIFICATE-----\nnone" });
  const openssl = (command: string) =>
    execFileSync("openssl", command.split(" "), { cwd: folder, stdio: "ignore" });
  const kind = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1";
  openssl(`${kind} -keyout key.pem -out good.pem -subj /CN=n1 -days 1`);
  openssl("x509 -in good.pem -signkey key.pem -days -1 -out old.crt");
  const found = [...warnCertificates([{ path: folder }])];
  t.match(found, [{ path: ["tls"], message: /old\.crt expired on / }]);
  t.equal(found.length, 1);
  t.same([...warnCertificates([{ path: folder, files: ["good.pem"] }])], []);
});
