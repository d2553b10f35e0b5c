const literalOrComment =
  /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`)|\/\*[\s\S]*?\*\/|\/\/.*/g;

/** Go source without its comments. */
export function withoutComments(source: string): string {
  return source.replace(literalOrComment, "$1");
}
