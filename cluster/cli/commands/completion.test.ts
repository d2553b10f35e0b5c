import { execFileSync } from "node:child_process";
import t from "tap";
import { callCli } from "../testing/call-cli.ts";

/** The completions that bash offers for the last of these words. */
async function offered(script: string, ...words: string[]): Promise<string[]> {
  const [current = "", before = ""] = [...words].reverse();
  const ask = `${script}
COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
_whitewater "$1" "${current}" "${before}"
printf '%s\\n' "\${COMPREPLY[@]}"`;
  const out = execFileSync("bash", ["-c", ask, "bash", ...words], { encoding: "utf8" });
  return out.split("\n").filter((line) => line !== "");
}

t.test("commands, options and the names from list are completed", async (t) => {
  const { code, stdout } = await callCli("completion", "bash");
  t.equal(code, 0);
  const cases: readonly (readonly [string, readonly string[]])[] = [
    ["whitewater va", ["validate"]],
    ["whitewater run qu", ["quickstart"]],
    ["whitewater run quickstart --sys", ["--system"]],
    ["whitewater run --nemesis part", ["partitions"]],
    ["whitewater sim --bug M2", ["M2", "M20", "M21"]],
    ["whitewater list fa", ["faults"]],
    ["npx whitewater check --model fen", ["fenced-lock"]],
    ["npx other run qu", []],
  ];
  for (const [typed, names] of cases) {
    const found = await offered(stdout, ...typed.split(" "));
    t.same(found.slice(0, 3), names, typed);
  }
});

t.test("an unsupported shell is rejected by name", async (t) => {
  t.match(await callCli("completion", "fish"), { code: 64, stderr: /bash, zsh.*got fish/ });
});
