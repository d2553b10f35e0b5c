// Node.js can sign, but it cannot write a certificate.
import { generateKeyPairSync, sign } from "node:crypto";

const tags = {
  integer: 2,
  bits: 3,
  null: 5,
  id: 6,
  text: 12,
  time: 23,
  sequence: 48,
  set: 49,
  version: 160,
};
const sha256WithRsa = Buffer.from("2a864886f70d01010b", "hex");
const commonName = Buffer.from("550403", "hex");

/** A self-signed X.509 certificate and its key, in PEM. It is for clients that verify nothing. */
export function makeCertificate(subject: string): { cert: string; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const algorithm = der("sequence", der("id", sha256WithRsa), der("null"));
  const attribute = der("sequence", der("id", commonName), der("text", Buffer.from(subject)));
  const name = der("sequence", der("set", attribute));
  const validity = ["200101000000Z", "491231000000Z"].map((time) => der("time", Buffer.from(time)));
  const signed = der(
    "sequence",
    der("version", der("integer", Buffer.of(2))),
    der("integer", Buffer.of(1)),
    algorithm,
    name,
    der("sequence", ...validity),
    name,
    publicKey.export({ type: "spki", format: "der" }),
  );
  const signature = der("bits", Buffer.of(0), sign("sha256", signed, privateKey));
  const body = der("sequence", signed, algorithm, signature).toString("base64");
  return {
    cert: `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

/** No value here has 128 to 255 bytes, which would need a third form of the length. */
function der(tag: keyof typeof tags, ...parts: Buffer[]): Buffer {
  const value = Buffer.concat(parts);
  const length = value.length < 128 ? [value.length] : [0x82, value.length >> 8, value.length];
  return Buffer.concat([Buffer.of(tags[tag], ...length), value]);
}
