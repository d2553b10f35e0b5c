import { execFile } from "node:child_process";

/** Runs a program of the node image, and returns its output. Rejects with its error output. */
export function runTool(tool: string, args: readonly string[], cwd = "/"): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(tool, args, { cwd, maxBuffer: 2 ** 24 }, (error, output, errors) => {
      if (error === null) resolve(output);
      else if (error.code === "ENOENT") reject(new Error(`the node image has no ${tool}`));
      else reject(new Error(errors.trim() || `${tool} failed: ${error.code ?? error.signal}`));
    });
  });
}
