import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pack } from "tar-fs";
import { plainText } from "../../../interfaces/utilities/plain-text.ts";
import type { Engine } from "./engine.ts";
import { buildImage, findImage, hashOf } from "./image-store.ts";
import type { NodeImage, Progress } from "./node-image.ts";

const prefix = "/opt/conda";

/** Adds conda-forge packages to the base image. This machine's micromamba installs them, because Debian 12 has none. */
export async function ensureConda(
  engine: Engine,
  specs: readonly string[],
  { base, signal, onProgress }: Progress & { readonly base: NodeImage },
): Promise<{ readonly id: string; readonly name: string }> {
  const dockerfile = `FROM ${base.id}
RUN useradd --home-dir /data app && install -d -o app -g app /data
COPY env ${prefix}
ENV PATH=${prefix}/bin:$PATH
`;
  const name = `whitewater-system:${hashOf(JSON.stringify([dockerfile, specs]))}`;
  const present = await findImage(engine, name);
  if (present !== null) return { id: present, name };
  if (process.platform !== "linux") throw new Error("`conda` needs a Linux machine");
  onProgress(`installing the conda-forge packages ${specs.join(", ")} (first run only)`);
  const folder = await mkdtemp(join(tmpdir(), "whitewater-conda-"));
  try {
    const place = ["--prefix", join(folder, "env"), "--relocate-prefix", prefix];
    const args = [
      "create",
      "-q",
      "-y",
      "--override-channels",
      "-c",
      "conda-forge",
      ...place,
      ...specs,
    ];
    const { execa } = await import("execa");
    const end = await execa("micromamba", args, {
      cancelSignal: signal,
      stdin: "ignore",
      reject: false,
    });
    if (end.code === "ENOENT") throw new Error("micromamba is not installed");
    if (end.failed)
      throw new Error(
        `micromamba failed: ${plainText((end.stderr.trim() || "it gave no reason. Look the packages up with `micromamba search`").replace(/\s+/g, " ")).slice(0, 500)}`,
      );
    await writeFile(join(folder, "Dockerfile"), dockerfile);
    const ignore = (path: string) => path === join(folder, "env/include") || path.endsWith(".a");
    return {
      id: await buildImage(engine, Readable.from(pack(folder, { ignore })), { name, signal }),
      name,
    };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
