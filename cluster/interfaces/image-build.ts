/** An image that is built from a Dockerfile. The options mean what they mean to `docker build`. */
export type ImageBuild = {
  /** Absolute path of the build context. */
  readonly build: string;
  /** Relative to the context. Default: `Dockerfile`. */
  readonly dockerfile?: string;
  /** The text of the Dockerfile. It takes precedence over `dockerfile`. */
  readonly dockerfileInline?: string;
  readonly target?: string;
  readonly platform?: string;
  readonly args?: Readonly<Record<string, string>>;
  /** The network of `RUN` instructions: `default`, `host` or `none`. */
  readonly network?: string;
  /** For `RUN --mount=type=secret`, by id. `file` is an absolute path. Requires BuildKit. */
  readonly secrets?: Readonly<
    Record<string, { readonly file: string } | { readonly value: string }>
  >;
  /** Named contexts: an absolute path or a URL such as `docker-image://NAME`. Requires BuildKit. */
  readonly contexts?: Readonly<Record<string, string>>;
};
