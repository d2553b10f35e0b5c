import { createReadStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { execa } from "execa";
import { requireEngine } from "../engine/engine.ts";
import { findImage, hashOf, untilFinished } from "../engine/image-store.ts";

/** Like the official entrypoint, this gives Node.js whatever is not a program. */
const entrypoint = `#!/bin/sh
command -v -- "$1" >/dev/null && exec "$@"
exec node "$@"
`;
const options = [
  "--variant=minbase",
  "--dpkgopt=force-unsafe-io",
  ...["man", "doc", "locale"].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`),
  ...[
    "copy-in node /opt",
    "copy-in docker-entrypoint.sh /usr/local/bin",
    'ln -s /opt/node/bin/node "$1/usr/local/bin/node"',
    'chroot "$1" useradd --uid 1000 --create-home node',
    // The official image keeps this empty folder, without which Java cannot be installed.
    'mkdir -p "$1/usr/share/man/man1"',
  ].map((hook) => `--customize-hook=${hook}`),
];
const changes = ['ENTRYPOINT ["docker-entrypoint.sh"]', 'CMD ["node"]'].join("\n");

/**
 * The name of an image that resembles `node:26-bookworm-slim`: a minimal Debian 12 without manuals, `procps` or `iproute2`,
 * with conda-forge's Node.js 26 and an entrypoint. It is built in `folder` on first use, and kept.
 */
export async function ensureSlimBase(folder: string): Promise<string> {
  const engine = await requireEngine();
  const [repo, tag] = ["whitewater-slim", hashOf([entrypoint, options, changes].join())];
  if ((await findImage(engine, `${repo}:${tag}`)) === null) {
    const run = execa({ cwd: folder });
    await writeFile(join(folder, "docker-entrypoint.sh"), entrypoint, { mode: 0o755 });
    await run`micromamba create --yes --prefix ${join(folder, "node")} --override-channels --channel conda-forge nodejs=26`;
    await run`mmdebstrap ${options} bookworm base.tar`;
    const archive = createReadStream(join(folder, "base.tar"));
    await untilFinished(engine, await engine.importImage(archive, { repo, tag, changes }));
  }
  return `${repo}:${tag}`;
}
