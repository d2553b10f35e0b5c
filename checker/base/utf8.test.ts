import t from "tap";
import { decodeText, ToUtf8 } from "./utf8.ts";

const text = "name: Rösten 🌊\n";
const little = Buffer.from(`\ufeff${text}`, "utf16le");
const files = [
  Buffer.from(text),
  Buffer.from(`\ufeff${text}`),
  little,
  Buffer.from(little).swap16(),
];

t.test("a file has the encoding of its byte order mark, or else UTF-8", async (t) => {
  for (const bytes of files) t.equal(decodeText(bytes), text);
  for (const short of ["", "a", "é"]) t.equal(decodeText(Buffer.from(short)), short);
});

t.test("chunks of any size give the same UTF-8", async (t) => {
  for (const bytes of [...files, Buffer.from("a")]) {
    const converter = new ToUtf8();
    const chunks = [...bytes].map((byte) => converter.push(Uint8Array.of(byte)));
    t.equal(Buffer.concat([...chunks, converter.end()]).toString(), decodeText(bytes));
  }
});

t.test("invalid bytes are refused, and the error says what to do", async (t) => {
  t.throws(() => decodeText(Buffer.from("Rösten", "latin1")), {
    message: "the text is not valid UTF-8: save the file as UTF-8",
  });
  t.throws(() => decodeText(Buffer.from("password: a", "utf16le")), /without a byte order mark/);
  t.throws(() => decodeText(little.subarray(0, -1)), { message: /not valid UTF-16LE/ });
});
