/** Packages whose name differs from the import name. */
const pythonPackages: Readonly<Record<string, string>> = {
  MySQLdb: "mysqlclient",
  cassandra: "cassandra-driver",
  consul: "python-consul",
  kafka: "kafka-python",
  nats: "nats-py",
  psycopg2: "psycopg2-binary",
};

export function pythonPackage(module: string): string {
  return pythonPackages[module] ?? module.replaceAll("_", "-");
}

/** Debian, Ubuntu and Homebrew refuse `pip install` outside a virtual environment (PEP 668). */
export function installInVenv(quotedPackages: string): string {
  return `python3 -m venv .venv && . .venv/bin/activate && pip install ${quotedPackages}`;
}

/** Error messages for a missing library, with the command that installs it. */
const complaints: readonly (readonly [RegExp, (name: string) => string])[] = [
  [
    /(?:ModuleNotFoundError|ImportError): No module named '?([\w-]+)/,
    (name) => installInVenv(pythonPackage(name)),
  ],
  [
    /Cannot find (?:package|module) '((?:@[\w.-]+\/)?[a-z\d][\w.-]*)/,
    (name) => `npm install ${name}`,
  ],
  [/cannot load such file -- ([\w-]+)/, (name) => `gem install ${name}`],
];

/** Installation advice if this output line of an exited program reports a missing library; otherwise null. */
export function missingLibrary(line: string, isInImage: boolean): string | null {
  for (const [pattern, install] of complaints) {
    const name = pattern.exec(line)?.[1];
    if (name === undefined) continue;
    if (!isInImage) return `install it with \`${install(name)}\``;
    return `client.image does not include ${name}. Add it to the image, for example in \`packages\``;
  }
  return null;
}
