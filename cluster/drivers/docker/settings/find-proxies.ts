import { readDockerConfig } from "./docker-config.ts";

/** Maps the keys of `proxies` in `config.json` to environment variables. */
const names = {
  httpProxy: "HTTP_PROXY",
  httpsProxy: "HTTPS_PROXY",
  ftpProxy: "FTP_PROXY",
  noProxy: "NO_PROXY",
  allProxy: "ALL_PROXY",
} as const;

const loopback = /^(?:\w+:\/\/)?(?:[^@/]*@)?(?:localhost|127\.[\d.]+|\[::1\])(?::|\/|$)/;

/**
 * The proxy environment variables for containers on the engine at `address`. They come from `proxies` in `config.json`, or
 * otherwise from this process's environment.
 */
export function findProxies(address: string): Record<string, string> {
  const { proxies = {} } = readDockerConfig();
  const configured = proxies[address] ?? proxies["default"] ?? {};
  const found: Record<string, string> = {};
  for (const [key, name] of Object.entries(names)) {
    const lowerCase = name.toLowerCase();
    const ours = process.env[name] || process.env[lowerCase] || "";
    // Inside a container, a loopback address means the container itself.
    const usable = loopback.test(ours) && name !== "NO_PROXY" ? "" : ours;
    const value = configured[key] || usable;
    if (value !== "") Object.assign(found, { [name]: value, [lowerCase]: value });
  }
  return found;
}
