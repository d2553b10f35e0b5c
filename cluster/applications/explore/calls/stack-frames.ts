// Finds the application's own frames in the stack traces that a service has logged.

type Language = {
  /** Has the groups `file` and `line`, and may have `name`. */
  readonly frame: RegExp;
  /** Matches the line of a frame that belongs to a library or to the runtime. */
  readonly foreign: RegExp;
  /** Its traces end with the innermost frame. */
  readonly isReversed?: true;
};

const languages: Readonly<Record<string, Language>> = {
  node: {
    frame:
      /\bat (?:async )?(?:(?<name>[^()]+) \()?(?:file:\/\/)?(?<file>[^\s()]+\.[cm]?[jt]sx?):(?<line>\d+):\d+/,
    foreign: /\bnode_modules\b|[( ](node:|internal\/)/,
  },
  python: {
    frame: /\bFile "(?<file>[^"]+)", line (?<line>\d+), in (?<name>\S+)/,
    foreign: /(site|dist)-packages|\/lib(64)?\/python\d|File "<|File "[^"]*\.pyx"/,
    isReversed: true,
  },
  ruby: {
    frame: /(?<file>[^\s"'[,]+\.(?:rb|rake|erb)):(?<line>\d+):in [`'](?<name>[^']+)'/,
    // Rails writes a gem as `name (version) path`.
    foreign: /\/gems\/|\bvendor\/|\/lib\/ruby\/|<internal:|\(\d[\w.]*\) \S+:\d+:in /,
  },
  java: {
    frame:
      /\bat (?:\S*\/)?(?<name>[\w$.<>]+)\((?<file>[\w$]+\.(?:java|kt|scala|groovy)):(?<line>\d+)\)/,
    foreign:
      /\bat (\S*\/)?(javax?|jdk|jakarta|sun|kotlinx?|scala|reactor|okhttp3|redis\.clients|com\.(sun|zaxxer|mysql|mongodb|fasterxml)|io\.(netty|undertow|vertx|quarkus|micronaut|micrometer|lettuce)|org\.(springframework|hibernate|apache|eclipse|jboss|glassfish|postgresql|mariadb|jooq|mybatis))\./,
  },
  php: {
    frame: /(?:#\d+ | in | at )(?<file>\/[^\s(:]+\.php)[(:](?<line>\d+)/,
    foreign: /\/vendor\/[^\s(:]+\.php[(:]/,
  },
  go: {
    frame: /^\s+(?<file>\S+\.go):(?<line>\d+)(?: \+0x\w+| \(0x\w+\))?$/,
    foreign:
      /\/pkg\/mod\/|@v\d|\bvendor\/|\/go[-\d.]*\/src\/(?![\w-]+\.\w+\/)|^\s+(runtime|net|database)\//,
  },
};

const framesMax = 5;
const charsMax = 200;

/** Such as `/app/orders.js:12 in pay`, the innermost first. Arguments and messages are left out, because they may have secrets. */
export function ownFrames(output: readonly string[]): string[] {
  // A logger that writes JSON has the whole trace in one line.
  const lines = output
    .flatMap((line) => line.split(/\\n|","/))
    .map((line) =>
      line
        .replaceAll("\\t", "\t")
        .replace(/\\(["/])/g, "$1")
        .slice(0, 1000),
    );
  const frames = Object.values(languages).flatMap(({ frame, foreign, isReversed }) =>
    (isReversed ? lines.toReversed() : lines).flatMap((text) => {
      const { file, line, name } = (!foreign.test(text) && frame.exec(text)?.groups) || {};
      return file ? `${file}:${line}${name ? ` in ${name}` : ""}`.slice(-charsMax) : [];
    }),
  );
  return [...new Set(frames)].slice(0, framesMax);
}
