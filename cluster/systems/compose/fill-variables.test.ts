import t from "tap";
import { fillVariables, VariableError } from "./fill-variables.ts";
import { readEnvFile } from "./read-env-file.ts";

const known = new Map([
  ["TAG", "v3"],
  ["EMPTY", ""],
]);
const lookUp = (name: string): string | undefined => known.get(name);

t.test("variables are filled in as Compose does it", async (t) => {
  const cases = {
    "store:$TAG": "store:v3",
    "store:${TAG}-slim": "store:v3-slim",
    "${NONE:-latest}": "latest",
    "${NONE-latest}${EMPTY-latest}": "latest",
    "${EMPTY:-latest}": "latest",
    "${NONE:-${ALSO:-${TAG}}}!": "v3!",
    "${TAG:+--tag}${NONE+--none}${EMPTY:+--empty}": "--tag",
    "echo $$HOME costs 5$ $$${TAG}": "echo $HOME costs 5$ $v3",
  };
  for (const [written, filled] of Object.entries(cases)) {
    t.equal(fillVariables(written, lookUp), filled, written);
  }
});

t.test("an unset variable is not silently replaced", async (t) => {
  const cases = {
    $NONE: /the variable NONE has no value\. Set it .* \.env/,
    "${EMPTY:?which one}": /EMPTY has no value \(which one\)/,
    "${TAG/v/w}": /expected \$\{NAME\} or .* got \$\{TAG\/v\/w\}/,
    "${TAG": /expected a } after \$\{TAG/,
  };
  for (const [written, message] of Object.entries(cases)) {
    t.throws(() => fillVariables(written, lookUp), message, written);
  }
  t.throws(() => fillVariables("$NONE", lookUp), VariableError);
});

t.test("a .env is read as Compose reads it", async (t) => {
  const text = `# of the cluster
PLAIN=some text # a comment
HASH=a#b
export SINGLE='as $TAG is'  # a comment
DOUBLE="of ${"${PLAIN}"}\\n2"
TAG
  NONE
AFTER: \${HASH}c
BLANK=
`;
  const expected = {
    PLAIN: "some text",
    HASH: "a#b",
    SINGLE: "as $TAG is",
    DOUBLE: "of some text\n2",
    TAG: "v3",
    AFTER: "a#bc",
    BLANK: "",
  };
  t.same(Object.fromEntries(readEnvFile(text, lookUp)), expected);
});
