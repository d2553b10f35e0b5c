import { readFileSync } from "node:fs";
import { relative, sep } from "node:path";

/** These packages have native parts, or are optional. */
const external = ["bullmq", "dockerode", "esbuild", "ioredis", "mysql2", "pg"];

/** A bundled `import()` of a CommonJS package would lose its named exports. */
const lazyPackagesPlugin = {
  name: "lazy-packages",
  setup({ onResolve }) {
    onResolve({ filter: /^[^.]/ }, ({ kind }) =>
      kind === "dynamic-import" ? { external: true } : undefined,
    );
  },
};

/** An `import` of node:http reads all of its exports, and that of `WebSocket` loads all of undici. `require` does not. */
const lazyHttpPlugin = {
  name: "lazy-http",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:http$/ }, ({ kind, path }) =>
      kind === "import-statement" ? { path, namespace: "required" } : undefined,
    );
    onLoad({ filter: /./, namespace: "required" }, () => ({
      contents: 'module.exports = require("node:http");',
    }));
  },
};

/** esbuild's options for a bundle in `outdir` of the compiled modules in `dist`, with the packages that they import. */
export function bundleOptions(dist, outdir, plugins = []) {
  return {
    outdir,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    external,
    // CommonJS packages load Node's own modules with `require`.
    banner: {
      js: 'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);',
    },
    plugins: [...plugins, lazyPackagesPlugin, lazyHttpPlugin, placePlugin(dist, outdir)],
    logLevel: "silent",
  };
}

/** Preserves each module's original location, so that it still finds the files next to it. */
function placePlugin(dist, outdir) {
  return {
    name: "place",
    setup({ onLoad }) {
      onLoad({ filter: /[\\/]dist[\\/].*\.js$/ }, ({ path }) => {
        if (!path.startsWith(dist + sep)) return undefined;
        const url = `new URL(${JSON.stringify(specifierOf(path, outdir))}, import.meta.url).href`;
        return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", url) };
      });
    },
  };
}

/** How a module in `folder` imports `file`. */
export function specifierOf(file, folder) {
  return `./${relative(folder, file).split(sep).join("/")}`;
}
