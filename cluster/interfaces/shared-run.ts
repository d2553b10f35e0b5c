// The input and the result of `whitewater bundle`, which packs a run so that someone else can repeat it.

export type ShareOptions = {
  /** The run to copy. */
  readonly runDir: string;
  /** The run whose system it used: the same run, or the one that it was shrunk from. */
  readonly systemDir: string;
  /** The file to copy as the history. */
  readonly history: string;
  readonly into: string;
  readonly allowUnknownSecrets?: boolean | undefined;
  /** The limit for build contexts and large files. */
  readonly mebibytesMax: number;
  readonly startedMs: number;
  readonly signal: AbortSignal;
};

/** A copy of a run that has no secrets, and what its recipient must supply. Paths are relative to the copy. */
export type SharedRun = {
  /** The environment variables to set. */
  readonly variables: readonly string[];
  /** The inputs in which `***` replaces a secret. */
  readonly masked: readonly string[];
  /** Why a file or folder is left out, by its path. */
  readonly omitted: Readonly<Record<string, string>>;
  /** The libraries of the client, of other programs that run on the host, and of custom checks. */
  readonly dependencies: readonly string[];
  /** The commands that install those libraries, in the copy's parent folder. One that `restores` an omitted folder runs next to it. */
  readonly installs: readonly { readonly words: readonly string[]; readonly restores?: string }[];
  /** The build contexts that the copy includes. */
  readonly contexts: readonly string[];
  /** Small files that configure the test, such as a Compose file, `redis.conf` or a custom check. */
  readonly settings: readonly string[];
  /** The inputs that were modified after the run started. */
  readonly changed: readonly string[];
};
