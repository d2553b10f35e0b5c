/** Understands `*`, `?` and `[...]` as `sh` does, and `**` for any number of directories. */
export function globToRegExp(glob: string): RegExp {
  const source = glob.replace(/\*\*\/?|\[!?(?:\w-\w|\w)+-?\]|[^\w/]/g, (part) => {
    if (part.startsWith("**")) return part === "**" ? ".*" : "(?:.*/)?";
    if (part === "*") return "[^/]*";
    if (part === "?") return "[^/]";
    return part.length > 1 ? part.replace("[!", "[^") : `\\${part}`;
  });
  return new RegExp(`^${source}$`);
}
