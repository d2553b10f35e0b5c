// Prints the name of the node image, and builds it if it is missing. The optional argument is a Debian release.
import { requireEngine } from "../../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../../drivers/docker/engine/node-image.ts";

const { name } = await ensureNodeImage(
  await requireEngine(),
  { suite: process.argv[2] },
  { signal: new AbortController().signal, onProgress: (line) => process.stderr.write(`${line}\n`) },
);
process.stdout.write(`${name}\n`);
