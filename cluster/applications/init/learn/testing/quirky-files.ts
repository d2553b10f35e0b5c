import { readFileSync } from "node:fs";
import { requireEngine } from "../../../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../../../drivers/docker/engine/node-image.ts";
import {
  integer,
  object,
  operation,
  resource,
  stored,
  text,
} from "../../openapi/testing/descriptions.ts";

export const program: URL = new URL("./quirky-api.mjs", import.meta.url);
export const password = "correct-horse-battery";

const account = { post: operation(object({ username: text, password: text })) };
export const loginPaths: object = { "/login": account, "/users": account };

export const quirkyPaths: object = {
  ...resource("/pins/{id}", stored({ title: text, "note_uid?": text })),
  ...resource("/notes/{id}", stored(), "patch", "delete"),
  "/notes": {
    post: operation({ oneOf: [{ type: "array", items: stored() }, stored()] }),
    get: {},
    delete: {},
  },
  "/notes/{id}/close": { post: {} },
  "/notes/{id}/history": { get: {} },
  "/notes/{id}/print": { post: {} },
  "/notes/{id}/tags": { post: operation(stored()), get: {} },
  ...resource("/shapes/{id}", { oneOf: [stored(), stored({ title: text, radius: integer })] }),
  ...resource("/stones/{id}", stored(), "patch"),
  ...resource("/vaults/{id}", stored(), "delete"),
  ...resource("/latest/{id}"),
  "/events": { post: operation(stored()), get: {} },
  "/echoes/{name}": { put: {}, get: {} },
};

export const learnCommand: readonly string[] =
  "init system --from compose.yaml --openapi api.json --learn".split(" ");

/** The files for `learnCommand`. Needs Docker. */
export async function quirkyFiles(paths: object, delayMs: number): Promise<Record<string, string>> {
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name: image } = await ensureNodeImage(await requireEngine(), {}, progress);
  const api = {
    image,
    entrypoint: ["node", "/api.mjs"],
    volumes: ["./api.mjs:/api.mjs:ro"],
    environment: { QUIRKY_PORT: 8080, DELAY_MS: delayMs, API_PASSWORD: password },
  };
  return {
    ".env": `API_PASSWORD=${password}`,
    "api.mjs": readFileSync(program, "utf8"),
    "api.json": JSON.stringify({ openapi: "3.1.0", paths: { ...loginPaths, ...paths } }),
    "compose.yaml": JSON.stringify({ services: { api } }),
  };
}
