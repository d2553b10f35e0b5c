import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { execa } from "execa";
import { packDockerfile } from "../engine/image-store.ts";

/** The only account of the registry. A password may contain the separator. */
export const registryLogin = "tester:open:sesame";
const htpasswd = "tester:$2b$04$whitewaterwhitewaterweHdUe71IeKLUc49ASwd5RGF/C8HTssGK\n";
const docker = "application/vnd.docker";

type Registry = {
  /** `127.0.0.1:PORT`. Docker accepts plain HTTP on loopback. */
  readonly host: string;
  /** Uploads a tiny image that no engine has yet. Several architectures make a manifest list. */
  publish(
    repository: string,
    ...architectures: string[]
  ): Promise<{ readonly name: string; readonly digest: string }>;
  stop(): Promise<void>;
};

/** Starts Debian's `docker-registry`, with its data in `folder`. */
export async function startRegistry(folder: string): Promise<Registry> {
  const config = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: folder } },
    http: { addr: "127.0.0.1:0" },
    auth: { htpasswd: { realm: "test", path: join(folder, "htpasswd") } },
  };
  await writeFile(config.auth.htpasswd.path, htpasswd);
  await writeFile(join(folder, "registry.yml"), JSON.stringify(config));
  const server = execa("docker-registry", ["serve", join(folder, "registry.yml")]);
  const host = await new Promise<string>((resolve, reject) => {
    server.catch(reject);
    server.stderr.on("data", (chunk) => {
      const address = /listening on ([\d.:]+)/.exec(String(chunk))?.[1];
      if (address !== undefined) resolve(address);
    });
  });
  return {
    host,
    async publish(repository, ...architectures) {
      const url = `http://${host}/v2/${repository}`;
      const manifests = [];
      for (const architecture of architectures) manifests.push(await putImage(url, architecture));
      const tagged =
        manifests.length === 1
          ? manifests[0]
          : await putManifest(url, "manifest.list", { manifests });
      return { name: `${host}/${repository}:1`, digest: `${host}/${repository}@${tagged?.digest}` };
    },
    async stop() {
      server.kill();
      await Promise.allSettled([server]);
    },
  };
}

async function putImage(url: string, architecture: string) {
  const platform = { os: "linux", architecture };
  const layer = await buffer(packDockerfile(randomUUID()));
  const rootfs = { type: "layers", diff_ids: [digestOf(layer)] };
  const settings = JSON.stringify({ ...platform, rootfs, config: {}, history: [{}] });
  const config = await putBlob(url, "container.image.v1+json", Buffer.from(settings));
  const layers = [await putBlob(url, "image.rootfs.diff.tar.gzip", gzipSync(layer))];
  return { ...(await putManifest(url, "manifest", { config, layers })), platform };
}

async function putBlob(url: string, kind: string, body: Buffer) {
  const place = (await send("POST", `${url}/blobs/uploads/`)).headers.get("location");
  await send("PUT", `${place}&digest=${digestOf(body)}`, body);
  return { mediaType: `${docker}.${kind}`, size: body.length, digest: digestOf(body) };
}

async function putManifest(url: string, kind: string, fields: object) {
  const mediaType = `${docker}.distribution.${kind}.v2+json`;
  const body = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, ...fields }));
  await send("PUT", `${url}/manifests/1`, body, mediaType);
  return { mediaType, size: body.length, digest: digestOf(body) };
}

async function send(method: string, url: string, body?: Buffer, type = "application/octet-stream") {
  const headers = { authorization: `Basic ${btoa(registryLogin)}`, "content-type": type };
  const response = await fetch(url, { method, headers, body: new Uint8Array(body ?? []) });
  assert(response.ok, await response.text());
  return response;
}

function digestOf(bytes: Buffer): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}
