import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inferFromRecording } from "../../applications/init/recording/infer-from-recording.ts";
import { entry } from "../../applications/init/recording/testing/entries.ts";

// Times `--har` for 100 MB of pages, none of which is a static file. Every tenth request is a write.

const folder = mkdtempSync(join(tmpdir(), "whitewater-recording-"));
const file = join(folder, "session.har");
try {
  writeFileSync(file, '{"log":{"entries":[');
  for (let at = 1; at <= 1_000; at++) {
    const page = `<input name=csrf value=a1b2c3d4${at}>Note ${at - 1}${"<p class=a>A – B</p>".repeat(4_550)}`;
    const sent = at % 10 === 0 ? `csrf=a1b2c3d4${at - 1}&title=Note+${at}` : undefined;
    const text = JSON.stringify(entry(`${sent ? "POST" : "GET"} /notes/${at}`, sent, page));
    writeFileSync(file, text + (at < 1_000 ? "," : "]}}"), { flag: "a" });
  }
  const startMs = performance.now();
  inferFromRecording(file);
  const seconds = ((performance.now() - startMs) / 1e3).toFixed(1);
  const [size, memory] = [statSync(file).size / 1e6, process.resourceUsage().maxRSS / 1e3].map(
    Math.round,
  );
  console.log(`${size} MB: ${seconds} s and ${memory} MB of memory, target 10 s and 1000 MB`);
} finally {
  rmSync(folder, { recursive: true });
}
