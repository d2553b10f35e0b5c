import { execFileSync } from "node:child_process";

/** Writes `key.pem` and two certificates for it: `good.pem`, and an expired one with the given name. */
export function writeCertificates(folder: string, expired: string): void {
  const openssl = (...args: string[]) =>
    execFileSync("openssl", args, { cwd: folder, stdio: "pipe" });
  const kind = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1";
  openssl(...`${kind} -keyout key.pem -out good.pem -subj /CN=localhost -days 1`.split(" "));
  const sign = ["x509", "-in", "good.pem", "-signkey", "key.pem", "-out", expired];
  try {
    openssl(...sign, "-not_before", "20200101000000Z", "-not_after", "20200102000000Z");
  } catch {
    // Older versions of OpenSSL lack those options, and newer ones refuse this one.
    openssl(...sign, "-days", "-1");
  }
}
