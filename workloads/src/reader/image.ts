import { resolve } from "node:path";
import type { ImageSource } from "../../../cluster/interfaces/container.ts";
import { key, mapping, matching, nonEmptyListOf, text } from "../yaml/schema.ts";
import type { ValueOf } from "../yaml/schema-value.ts";

/** An image as the user writes it: a name, a folder with a Dockerfile, or packages from Debian or conda-forge. */
export type ImageConfig = ValueOf<typeof imageSchema>;

const packages = nonEmptyListOf("a list of Debian packages", text);

const conda = {
  ...packages,
  title: "a list of conda-forge packages",
  // Anything else could be a flag, a URL or another channel.
  items: matching("NAME or NAME=VERSION", "^\\w[\\w.-]*(=[\\w.*]+)?$"),
} as const;

export const imageForms = [
  text,
  mapping(
    "a folder with a Dockerfile",
    {
      build: key(
        text,
        "A folder with a Dockerfile, relative to this file. Whitewater builds it with `docker build`.",
      ),
    },
    "build",
  ),
  mapping(
    "Debian packages",
    {
      packages: key(packages, "Debian packages to install on a Debian base image."),
      suite: key(
        { enum: ["bookworm", "trixie"] },
        "The Debian release that the packages come from: `bookworm` is Debian 12, and `trixie` is Debian 13.",
        "the release of the base image",
      ),
    },
    "packages",
  ),
  mapping(
    "conda-forge packages",
    { conda: key(conda, "Packages to install with this machine's micromamba.") },
    "conda",
  ),
] as const;

export const imageSchema = {
  title: "the name of an image, { build: folder }, { packages: [...] } or { conda: [...] }",
  anyOf: imageForms,
} as const;

/** A name that is unique to the image, such as `store:2.4`, `build ./store` or `packages etcd-server etcd-client`. */
export function imageName(image: ImageConfig): string {
  if (typeof image === "string") return image;
  if ("build" in image) return `build ${image.build}`;
  if ("conda" in image) return `conda ${image.conda.join(" ")}`;
  return `packages ${image.packages.join(" ")}${image.suite ? ` from ${image.suite}` : ""}`;
}

/** `folder` is the folder of the file that names the image. */
export function imageSource(image: ImageConfig, folder: string): ImageSource {
  if (typeof image === "string") return { name: image };
  return "build" in image ? { build: resolve(folder, image.build) } : image;
}
