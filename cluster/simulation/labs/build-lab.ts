import { existsSync } from "node:fs";
import {
  copyFile,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  symlink,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { execa } from "execa";
import { InputError } from "../../interfaces/errors.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import type { Course } from "./find-labs.ts";
import type { Lab } from "./labs.ts";
import { explainMissingNames, findReplacedFiles } from "./replaced-files.ts";

const systems = join(projectRoot, "workloads/systems/mit-6.5840");
const dockerfile = `FROM scratch
COPY lab /lab
ENTRYPOINT ["/lab"]
`;
/** How many lines of compiler output to show. */
const linesMax = 20;

export type LabBuild = {
  readonly course: Course;
  readonly lab: Lab;
  /** Where the program goes. */
  readonly into: string;
  /** The folder for other build files. */
  readonly cache: string;
  readonly findsRaces: boolean;
};

/**
 * Writes a lab's system file and workload. With `isKept`, existing files belong to the user. `hasSnapshots` configures the
 * servers to take snapshots.
 */
export async function describeLab(options: {
  readonly lab: Lab;
  readonly into: string;
  readonly hasSnapshots: boolean;
  readonly isKept: boolean;
}): Promise<void> {
  const { lab, into, hasSnapshots, isKept } = options;
  await mkdir(into, { recursive: true });
  for (const file of ["system.yaml", "workload.yaml"]) {
    if (isKept && existsSync(join(into, file))) continue;
    const text = await readFile(join(systems, lab.described, file), "utf8");
    const size = hasSnapshots ? "1000" : "-1";
    await writeFile(join(into, file), text.replace("MAXRAFTSTATE: -1", `MAXRAFTSTATE: ${size}`));
  }
}

/**
 * Builds a lab's servers and clerks into one program, `into/lab`. Nothing is written to the student's folder, because Go is
 * given replacement files instead. Throws an `InputError` with the compiler's output.
 */
export async function buildLab(build: LabBuild): Promise<void> {
  const { into } = build;
  await mkdir(join(into, "image"), { recursive: true });
  await writeFile(join(into, "image", "Dockerfile"), dockerfile);
  const flags = await prepareGo(build);
  await compile(build, flags, join(into, "image", "lab"), { GOOS: "linux" });
  const program = join(into, "lab");
  if (process.platform === "linux") {
    await rm(program, { force: true });
    await symlink(join("image", "lab"), program);
  } else {
    // Clerks run on this machine, servers in containers.
    await compile(build, flags, program);
  }
}

/** Writes the replacements for the student's files, and returns the Go flags that apply them. */
async function prepareGo({ course, lab, cache }: LabBuild): Promise<string[]> {
  const { folder, module } = course;
  const replaced: Record<string, string> = {};
  for (const file of await findReplacedFiles(folder, lab)) replaced[join(folder, file)] = "";
  const sources = await readdir(join(systems, "go"), { recursive: true });
  for (const source of sources.filter((file) => file.endsWith(".go"))) {
    const text = await readFile(join(systems, "go", source), "utf8");
    const own = join(cache, "go", source);
    await mkdir(join(own, ".."), { recursive: true });
    await writeFile(own, text.replaceAll('"6.5840/', `"${module}/`));
    replaced[join(folder, source)] = own;
  }
  const overlay = join(cache, "overlay.json");
  await writeFile(overlay, JSON.stringify({ Replace: replaced }));
  for (const file of ["go.mod", "go.sum"]) {
    if (existsSync(join(folder, file))) await copyFile(join(folder, file), join(cache, file));
  }
  return [`-overlay=${overlay}`, `-modfile=${join(cache, "go.mod")}`, "-buildvcs=false"];
}

async function compile(
  { course, lab, findsRaces }: LabBuild,
  flags: readonly string[],
  file: string,
  target: { readonly GOOS?: string } = {},
): Promise<void> {
  // A running executable cannot be overwritten.
  const next = `${file}.next`;
  // The race detector is written in C. Link it statically, because the container has no libraries.
  const linked = "-ldflags=-linkmode=external -extldflags=-static";
  const race = findsRaces ? ["-race", "-tags=netgo,osusergo", linked] : [];
  const args = ["build", ...flags, ...race, "-o", next, `./whitewater/${lab.name}`];
  const env = { GOWORK: "off", CGO_ENABLED: findsRaces ? "1" : "0", ...target };
  const { exitCode, stderr } = await execa("go", args, { cwd: course.folder, reject: false, env });
  if (exitCode !== 0) {
    const lines = stderr.trim().replaceAll("\t", "  ").split("\n").slice(0, linesMax);
    const reasons = await explainMissingNames(course.folder, lab, stderr);
    throw new InputError([`${lab.name} does not compile:`, ...lines, ...reasons].join("\n  "));
  }
  await rename(next, file);
}
