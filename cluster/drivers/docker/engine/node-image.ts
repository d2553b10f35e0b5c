import { createTurns } from "../../in-turn.ts";
import { assembleBase, type BaseRecipe, findRecipe } from "./base-image.ts";
import type { Engine } from "./engine.ts";
import { engineError, reasonOf } from "./engine-error.ts";
import { buildImage, findImage, hashOf, packDockerfile, pullImage } from "./image-store.ts";
import { pullFailureOf } from "./pull-failure.ts";

const publicSuite = "bookworm";

/**
 * The tools that nodes and agents need in addition to Node. The image has no Whitewater code, so it stays valid when programs
 * change. A base that already has the tools builds without network access.
 */
const dockerfile = `ARG BASE
FROM \${BASE}
RUN if command -v iptables && command -v mkfs.ext4 && ls /usr/lib/*/faketime/libfaketimeMT.so.1; then exit 0; fi; \\
    apt-get update \\
    && apt-get install -y --no-install-recommends iptables libfaketime e2fsprogs \\
    && rm -rf /var/lib/apt/lists/*
RUN node -e "process.exit(Number(process.versions.node.split('.')[0]) >= 18 ? 0 : 1)"
`;

export type ImageChoice = {
  /** An image to use unchanged. */
  readonly image?: string;
  /** An image to build on instead of the public base. */
  readonly base?: string;
  /** The Debian release to build on if there is no `base`. */
  readonly suite?: string | undefined;
};

export type NodeImage = {
  /** Content id, `sha256:...`. */
  readonly id: string;
  readonly name: string;
  /** Its base image, and why that base was chosen. */
  readonly base: string;
};

export type Progress = {
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
};

const inTurn = createTurns();

/**
 * Returns the image that nodes run on, and builds it if it is missing. Parallel boots take turns, so that it is built once.
 * Throws E_IMAGE_MISSING, E_IMAGE_BUILD.
 */
export function ensureNodeImage(
  engine: Engine,
  choice: ImageChoice,
  progress: Progress,
): Promise<NodeImage> {
  return inTurn(() => findOrBuild(engine, choice, progress));
}

async function findOrBuild(
  engine: Engine,
  { image, base, suite }: ImageChoice,
  progress: Progress,
): Promise<NodeImage> {
  if (image !== undefined) {
    const id = await requireImage(engine, image, progress);
    progress.onProgress(`using image ${image} unchanged (--image)`);
    return { id, name: image, base: "given by --image" };
  }
  const chosen =
    base === undefined ? await chooseBase(engine, suite, progress) : { name: base, why: "--base" };
  const baseId = await requireImage(engine, chosen.name, progress);
  const name = `whitewater-node:${hashOf(`${dockerfile}\n${baseId}`)}`;
  const described = `${chosen.name} (${chosen.why})`;

  const existing = await findImage(engine, name);
  if (existing !== null) {
    progress.onProgress(`reusing image ${name}, based on ${described}`);
    return { id: existing, name, base: described };
  }
  progress.onProgress(`building image ${name}, based on ${described}`);
  const options = { name, args: { BASE: chosen.name }, signal: progress.signal };
  const id = await buildImage(engine, packDockerfile(dockerfile), options).catch((error) => {
    throw engineError(`cannot build the node image from ${chosen.name}`, error, {
      code: "E_IMAGE_BUILD",
      advice:
        "the base image needs Node 18 or later. It also needs iptables, libfaketime and e2fsprogs, or apt-get to install them",
    });
  });
  return { id, name, base: described };
}

/** The public base image. If it is not local and no registry is reachable, a base assembled from Debian packages. */
async function chooseBase(
  engine: Engine,
  suite: string | undefined,
  progress: Progress,
): Promise<{ readonly name: string; readonly why: string }> {
  const publicBase = `node:26-${suite ?? publicSuite}-slim`;
  if ((await findImage(engine, publicBase)) !== null) return { name: publicBase, why: "default" };
  const recipe = await findRecipe(suite);
  if (recipe !== null && (await findImage(engine, recipe.tag)) !== null) {
    return { name: recipe.tag, why: describeAssembled(recipe, suite) };
  }
  try {
    await pullImage(engine, publicBase, progress);
    return { name: publicBase, why: "default" };
  } catch (error) {
    if (progress.signal.aborted) throw error;
    if (recipe === null || pullFailureOf(error) !== "unreachable") {
      const code = "E_IMAGE_BUILD";
      const advice = "pass a local image to --base or --image";
      throw engineError(`cannot pull ${publicBase}`, error, { code, advice });
    }
    const why = `no registry is reachable (${reasonOf(error)})`;
    progress.onProgress(
      `${why}; building ${recipe.tag} from ${recipe.suite} with mmdebstrap (first run only)`,
    );
    await assembleBase(engine, { recipe, why, signal: progress.signal });
    return { name: recipe.tag, why: describeAssembled(recipe, suite) };
  }
}

/** System files that name `packages` without a `suite` were written for the versions in the public base. */
export function describeAssembled(
  { suite }: Pick<BaseRecipe, "suite">,
  wanted: string = publicSuite,
): string {
  const why = "assembled by mmdebstrap: no registry was reachable";
  if (suite === wanted) return why;
  return `${why}; it is ${suite} instead of ${publicSuite}, so \`packages\` may install other versions`;
}

async function requireImage(engine: Engine, name: string, progress: Progress): Promise<string> {
  const present = await findImage(engine, name);
  if (present !== null) return present;
  try {
    return await pullImage(engine, name, progress);
  } catch (error) {
    throw engineError(`the image ${name} is not available locally and cannot be pulled`, error, {
      code: "E_IMAGE_MISSING",
      advice: "check the name, or pull or load the image first",
    });
  }
}
