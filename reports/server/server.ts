import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { readHeader } from "../campaign/files/read-campaign.ts";
import { readStatusFile } from "../campaign/files/read-status-file.ts";
import { readRunLog } from "../campaign/files/run-log.ts";
import type { CampaignNews } from "../campaign/page-data.ts";
import { writeReport } from "../store/run-folder.ts";
import { answerJson, answerPage, answerText } from "./answer.ts";
import { commonHeaders, contentTypeOf, inertPolicy, storedPagePolicy } from "./headers.ts";
import { isAllowedHost, isForeign } from "./host.ts";
import { StoreScanner } from "./listing.ts";
import { renderCompare, renderHome, renderLiveCampaign } from "./pages.ts";
import { isPlainFolder, openStoreFile, resolveInStore } from "./store-file.ts";
import { parseStorePath, parseUrlPath } from "./store-path.ts";

export type StoreServer = {
  /** `http://127.0.0.1:8090/` */
  readonly url: string;
  /** Resolves when all connections are closed. */
  close(): Promise<void>;
};

const notThere = "Not found: the file does not exist under --store, or is not served";

/**
 * Serves the runs and campaigns of a folder over HTTP. It is read-only, except that it writes a missing `report.html`.
 *
 * It serves only regular files of known types whose real path is below `store`, and only for an allowed `Host`. Rejects with
 * the system error (`EADDRINUSE`, `EACCES`, ...) if it cannot listen.
 */
export async function serveStore(options: {
  /** Absolute. */
  readonly store: string;
  readonly host: string;
  /** 0 picks any free port. */
  readonly port: number;
  /** Receives the error that made a request fail. The client gets no details. */
  readonly onError: (error: unknown) => void;
}): Promise<StoreServer> {
  const context: Context = {
    ...options,
    scanner: new StoreScanner(options.store),
    writing: new Map(),
  };
  const server = createServer((request, response) => {
    handle(context, request, response).catch((error: unknown) => {
      options.onError(error);
      if (!response.headersSent)
        answerText(response, 500, "Internal error: see the server's output");
      else response.destroy();
    });
  });
  await once(server.listen({ host: options.host, port: options.port }), "listening");
  const { port } = server.address() as AddressInfo;
  const name = options.host.includes(":") ? `[${options.host}]` : options.host;
  return {
    url: `http://${name}:${port}/`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

type Context = {
  readonly store: string;
  readonly host: string;
  readonly scanner: StoreScanner;
  /** Reports that are being written, by folder, so that concurrent readers share one write. */
  readonly writing: Map<string, Promise<string>>;
};

async function handle(
  context: Context,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!isAllowedHost(request.headers.host, context.host)) {
    return answerText(response, 421, "The Host header does not match this server");
  }
  if (isForeign(request.headers)) {
    return answerText(response, 403, "Cross-site requests are not allowed");
  }
  if (request.method !== "GET" && request.method !== "HEAD") {
    return answerText(response, 405, "This server is read-only: use GET or HEAD");
  }
  const [path = "", search = ""] = (request.url ?? "").split(/\?(.*)/s);
  const query = new URLSearchParams(search);
  if (path === "/")
    return answerPage(response, await renderHome(context.store, await context.scanner.scan()));
  if (path === "/listing.json") return answerJson(response, await context.scanner.scan());
  if (path === "/compare") return compare(context, response, query);
  if (path === "/news.json") return campaignNews(context, response, query);
  if (path.startsWith("/store/")) return storeFile(context, response, path.slice("/store/".length));
  return answerText(response, 404, notThere);
}

async function compare(
  { store }: Context,
  response: ServerResponse,
  query: URLSearchParams,
): Promise<void> {
  const [left, right] = await Promise.all(
    ["a", "b"].map(async (side) => {
      const names = parseStorePath(query.get(side) ?? "");
      const folder = names === null ? null : await resolveInStore(store, names);
      return names === null || folder === null ? null : { names, folder };
    }),
  );
  const page = left && right ? await renderCompare(left, right) : null;
  if (page === null)
    return answerText(response, 404, "The parameters a and b must name two finished runs");
  return answerPage(response, page);
}

async function storeFile(context: Context, response: ServerResponse, path: string): Promise<void> {
  const names = parseUrlPath(path);
  const file = names?.at(-1);
  if (names === null || file === undefined) return answerText(response, 404, notThere);
  const type = contentTypeOf(file);
  if (type === null) return answerText(response, 403, "Files of this type are not served");
  const folder = await resolveInStore(context.store, names.slice(0, -1));
  if (folder !== null && file === "index.html") {
    const page = await renderLiveCampaign(folder, names.slice(0, -1));
    if (page !== null) return answerPage(response, page);
  }
  let found = await openStoreFile(context.store, names);
  if (found === null && folder !== null && file === "report.html") {
    await writeMissingReport(context, folder);
    found = await openStoreFile(context.store, names);
  }
  if (found === null) return answerText(response, 404, notThere);
  const { handle: opened, size } = found;
  response.writeHead(200, {
    ...commonHeaders,
    "Content-Type": type,
    "Content-Length": String(size),
    "Content-Security-Policy": type.startsWith("text/html") ? storedPagePolicy : inertPolicy,
  });
  if (response.req.method === "HEAD" || size === 0) {
    await opened.close();
    response.end();
    return;
  }
  // A log may grow meanwhile, so send only the announced length.
  const stream = opened.createReadStream({ end: size - 1 });
  stream.on("error", () => response.destroy());
  response.on("close", () => stream.destroy());
  stream.pipe(response);
}

/** Writes a report only for a finished run. */
async function writeMissingReport({ writing }: Context, folder: string): Promise<void> {
  let written = writing.get(folder);
  if (written === undefined) {
    written = writePlain(folder).finally(() => writing.delete(folder));
    writing.set(folder, written);
  }
  // If the folder is not a run or is not writable, the file stays missing.
  await written.catch(() => undefined);
}

async function writePlain(folder: string): Promise<string> {
  if (await isPlainFolder(folder)) return writeReport(folder);
  throw new Error("the run folder contains a symbolic link or a special file");
}

/** The updates for a campaign's page. `from` is the number of runs that the page already has. */
async function campaignNews(
  { store }: Context,
  response: ServerResponse,
  query: URLSearchParams,
): Promise<void> {
  const names = parseStorePath(query.get("path") ?? "");
  const folder = names === null ? null : await resolveInStore(store, names);
  if (folder === null) return answerText(response, 404, notThere);
  const from = Number(query.get("from")) || 0;
  const [runs, now] = await Promise.all([readRunLog(folder), readStatusFile(folder)]);
  const header = await readHeader(folder);
  const news: CampaignNews = {
    runs: runs.slice(Math.max(0, from)),
    now,
    ...(header && { header }),
  };
  return answerJson(response, news);
}
