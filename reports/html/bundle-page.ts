import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { declaredClasses } from "../explanation/declared-classes.ts";
import { projectRoot } from "./project-root.ts";

/** The script and styles that are inlined into a page. */
export type Bundle = { readonly script: string; readonly styles: string };

/** Entry points in `page/`, for the run page and the multi-run pages. */
type Entry = { readonly script: string; readonly styles: string };

const ofRun: Entry = { script: "main.tsx", styles: "styles.css" };
export const ofMany: Entry = { script: "many.tsx", styles: "many.css" };

const bundled = new Map<Entry, Promise<Bundle>>();

/** A build has the bundles, and may have no sources. */
const isBuilt = import.meta.url.endsWith(".js");

/**
 * Returns a page's script and styles. A build uses its prebuilt bundles. Otherwise they are bundled from the sources, once per
 * process. esbuild escapes anything that would close a script or style element, so both are safe to inline.
 */
export function bundlePage(entry: Entry = ofRun): Promise<Bundle> {
  const bundling = bundled.get(entry) ?? (isBuilt ? readBundle(entry) : bundle(entry));
  bundled.set(entry, bundling);
  return bundling;
}

/** Writes the bundles into the build that contains this file. */
export async function packPages(): Promise<void> {
  await mkdir(new URL("../page", import.meta.url), { recursive: true });
  for (const entry of [ofRun, ofMany]) {
    const { script, styles } = await bundle(entry);
    await writeFile(fileOf(entry.script), script);
    await writeFile(fileOf(entry.styles), styles);
  }
}

async function readBundle(entry: Entry): Promise<Bundle> {
  const read = (source: string) => readFile(fileOf(source), "utf8");
  return { script: await read(entry.script), styles: await read(entry.styles) };
}

function fileOf(source: string): URL {
  return new URL(`../page/${source}.bundle`, import.meta.url);
}

/**
 * Replaces `declared-classes.ts` with its value as JSON, which keeps the checkers out of the page's script. A run's page needs
 * only the titles of the classes, because its data has the meaning of each of its anomalies.
 */
function declaredAsJson(entry: Entry): Plugin {
  const isNeeded = (key: string) => key !== "meaning" || entry !== ofRun;
  const contents = JSON.stringify({ declaredClasses }, (key, value) =>
    isNeeded(key) ? value : undefined,
  );
  return {
    name: "declared-classes",
    setup: ({ onLoad }) =>
      onLoad({ filter: /declared-classes\.ts$/ }, () => ({ contents, loader: "json" })),
  };
}

async function bundle(entry: Entry): Promise<Bundle> {
  // Import lazily, because an installed package has neither the sources nor their dependencies.
  const { build } = await import("esbuild");
  const folder = join(projectRoot(), "reports", "page");
  const { outputFiles } = await build({
    entryPoints: [join(folder, entry.script), join(folder, entry.styles)],
    absWorkingDir: projectRoot(),
    outdir: "out",
    bundle: true,
    write: false,
    minify: true,
    target: "es2022",
    format: "iife",
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
    // The checker's sources exist, but its build may not.
    conditions: ["porcupine-source"],
    plugins: [declaredAsJson(entry)],
    logLevel: "silent",
  });
  const textOf = (extension: string) =>
    outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? "";
  return { script: textOf(".js"), styles: textOf(".css") };
}
