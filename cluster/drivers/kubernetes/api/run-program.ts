import { bundleModule } from "../../bundle-program.ts";
import type { Kubectl, KubectlStream } from "./kubectl.ts";

/** Reads exactly the program from standard input, and leaves the rest of the stream to it. */
const loader = `{
  const code = Buffer.alloc(Number(process.argv[1]));
  for (let at = 0, size; at < code.length; at += size)
    if ((size = require("fs").readSync(0, code, at, code.length - at)) === 0) process.exit(1);
  new Function("require", code.toString())(require);
}`;

/** Runs a module of Whitewater in a pod that has Node. `module` is a path for `bundleModule`. */
export async function runProgram(
  kubectl: Kubectl,
  pod: string,
  module: string,
): Promise<KubectlStream> {
  const { code } = await bundleModule(module);
  const node = ["node", "-e", loader, String(code.length)];
  const stream = kubectl.open(["exec", "--stdin", "--quiet", pod, "--", ...node]);
  stream.stdin.write(code);
  return stream;
}
