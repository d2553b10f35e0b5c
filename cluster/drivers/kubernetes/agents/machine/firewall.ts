import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { promisify } from "node:util";
import { machineFiles } from "../machine-protocol.ts";
import { type NetworkNamespace, openNetwork } from "./network-namespace.ts";
import { readText } from "./processes.ts";

// Makes the iptables rules of network faults removable from a pod, even after its agent has died. Restoring a snapshot would
// not do, because a service mesh adds its rules after the pod's agent has started. Instead, that agent's iptables is a wrapper.
// It marks each rule in a built-in chain, and lists each new chain in a file.

const run = promisify(execFile);
const programs = ["iptables", "ip6tables"];
const wrappers = `${machineFiles.folder}/bin`;
const fallbacks = `${machineFiles.folder}/legacy`;
const toolPath = `${fallbacks}:${process.env["PATH"]}`;
const mark = "-m comment --comment whitewater";
const wrapper = `#!/bin/sh
PATH=\${PATH#*:} program=\${0##*/}
: >>"$WHITEWATER_CHAINS.$program"
for chain in PREROUTING INPUT FORWARD OUTPUT POSTROUTING; do
  case " $* " in *" -"[ACDIR]" $chain "*) exec "$program" "$@" ${mark} ;; esac
done
"$program" "$@" || exit
case " $* " in *" -N "*) echo "$*" >>"$WHITEWATER_CHAINS.$program" ;; esac
`;

const install = `for tool in perl nsenter setpriv iptables; do
  command -v $tool || { apt-get update -qq && apt-get install -qq --no-install-recommends iptables perl-base util-linux; exit; }
done`;

/** Installs the wrappers, and the tools that the image lacks. */
export async function installTools(): Promise<void> {
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
  await run("sh", ["-c", install], { env }).catch(({ stderr }) => {
    const reason = String(stderr).trim().split("\n").at(-1);
    throw new Error(
      `its image needs iptables, perl, nsenter and setpriv, and apt-get could not install the missing ones (${reason}). \`whitewater init agent\` writes the Dockerfile of an image for --agent-image`,
    );
  });
  await chooseBackend(fallbacks);
  mkdirSync(wrappers);
  for (const program of programs) writeFileSync(`${wrappers}/${program}`, wrapper, { mode: 0o755 });
}

/** Debian's iptables needs nftables, which some kernels lack. In that case, `folder` gets programs that call the legacy ones. */
export async function chooseBackend(folder: string): Promise<void> {
  const list = ["-w", "-S", "INPUT"];
  await run("iptables", list).catch(async ({ stderr }) => {
    await run("iptables-legacy", list).catch(() => {
      throw new Error(`neither iptables nor iptables-legacy works: ${String(stderr).trim()}`);
    });
    mkdirSync(folder);
    for (const name of programs.flatMap((one) => [one, `${one}-save`, `${one}-restore`])) {
      const script = `#!/bin/sh\nexec ${name.replace("tables", "tables-legacy")} "$@"\n`;
      writeFileSync(`${folder}/${name}`, script, { mode: 0o755 });
    }
  });
}

/** The environment of a program whose rules `removeRules` can remove. `pod` is the pod's cgroup. */
export function markingEnvironment(pod: string): NodeJS.ProcessEnv {
  return {
    ...process.env,
    PATH: `${wrappers}:${toolPath}`,
    WHITEWATER_CHAINS: chainsFile(pod),
  };
}

/** Drops all incoming packets until the returned function is called. This is much faster than starting the pod's agent. */
export function closeGate(pod: string, { option }: NetworkNamespace): () => void {
  const rule = ["INPUT", "!", "-i", "lo", "-j", "DROP"];
  const change = (how: "-I" | "-D") =>
    execFileSync("nsenter", [option, "iptables", "-w", how, ...rule], {
      env: markingEnvironment(pod),
      // The lease cannot expire while this blocks.
      timeout: 20_000,
    });
  change("-I");
  return () => change("-D");
}

/** False if the pod exists, but has no process that leads to its network. CRI-O runs no sandbox process. */
export async function removeRules(pod: string): Promise<boolean> {
  const network = openNetwork(pod);
  if (network === null) return !existsSync(pod);
  const enter = (...args: string[]) =>
    run("nsenter", [network.option, ...args], { env: { ...process.env, PATH: toolPath } });
  try {
    for (const program of programs) {
      const chains = `${chainsFile(pod)}.${program}`;
      if (!existsSync(chains)) continue;
      const { stdout } = await enter(`${program}-save`);
      const restored = enter(`${program}-restore`, "-w", "--noflush");
      restored.child.stdin?.on("error", () => {}); // the exit code reports it
      restored.child.stdin?.end(formatRemoval(stdout, readText(chains).split("\n")));
      await restored;
    }
    return true;
  } finally {
    network.close();
  }
}

/** Turns the output of iptables-save into input for iptables-restore. `creations` are the commands that added chains. */
export function formatRemoval(saved: string, creations: readonly string[]): string {
  const created = creations.map(
    (command) => `${/-t (\S+)/.exec(command)?.[1] ?? "filter"} ${/-N (\S+)/.exec(command)?.[1]}`,
  );
  const tables = saved
    .split(/^\*/m)
    .slice(1)
    .map((section) => {
      const [table, ...lines] = section.split("\n");
      const all: string[] = section.match(/(?<=^:)\S+/gm) ?? [];
      const chains = all.filter((chain) => created.includes(`${table} ${chain}`));
      const changes = [
        ...lines
          .filter((line) => `${line} `.includes(` ${mark} `))
          .map((line) => line.replace("-A", "-D")),
        ...chains.map((chain) => `-F ${chain}`),
        ...chains.map((chain) => `-X ${chain}`),
      ];
      return changes.length === 0 ? "" : `*${table}\n${changes.join("\n")}\nCOMMIT\n`;
    });
  return tables.join("");
}

function chainsFile(pod: string): string {
  return `${machineFiles.folder}/${basename(pod)}`;
}
