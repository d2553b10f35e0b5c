import t from "tap";
import { decodeText } from "./to-utf8.ts";

const text = "name: Röstkaffee\nsummary: 咖啡 ☕\n";

t.test("a string decodes the same from every supported encoding", async (t) => {
  const little = Buffer.from(text, "utf16le");
  const marked = Buffer.from(`\ufeff${text}`, "utf16le");
  t.equal(decodeText(Buffer.from(text)), text);
  t.equal(decodeText(Buffer.from(`\ufeff${text}`)), text);
  for (const bytes of [little, marked]) {
    t.equal(decodeText(bytes), text);
    t.equal(decodeText(Buffer.from(bytes).swap16()), text);
  }
  for (const short of ["", "a", "é", "abc"]) t.equal(decodeText(Buffer.from(short)), short);
});

t.test("the error for Windows-1252 names the position, the character and the fix", async (t) => {
  const bytes = Buffer.from("a: \ufffd\nsummary: Ró\n", "latin1");
  t.throws(() => decodeText(bytes), {
    name: "HistoryError",
    message:
      'line 1, column 4: expected UTF-8, got byte 0xFD ("ý" in Windows-1252): save the file as UTF-8',
  });
  const replaced = Buffer.concat([
    Buffer.from("a: \ufffd\n"),
    Buffer.from("summary: Ró\n", "latin1"),
  ]);
  t.throws(() => decodeText(replaced), { message: /^line 2, column 11: .*0xF3 \("ó" in/ });
});
