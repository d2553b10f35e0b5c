import { unexpected } from "../../yaml/diagnostic.ts";
import { listIn, type Mapping, mappingIn, type YamlSource } from "../../yaml/yaml-source.ts";
import { countsMax } from "./schema.ts";

/**
 * Writes out the rounds of `repeat` in an unvalidated workload. Each phase of each round gets a name of its own, such as `calm-2`, and a
 * copy of the checks that name it. A mistake is still reported where it was written.
 */
export function withRepeatedPhases(source: YamlSource): YamlSource {
  const { repeat, ...workload } = mappingIn(source.value);
  const phases = listIn(workload["phases"]).map(mappingIn);
  if (repeat === undefined) return source;
  const most = Math.floor(countsMax.phases / Math.max(1, phases.length));
  const isCount = Number.isInteger(repeat) && Number(repeat) >= 1 && Number(repeat) <= most;
  if (phases.length === 0 || !isCount) {
    const expected = phases.length > 0 ? `an integer from 1 to ${most}` : "a workload with phases";
    const problem = source.locate(unexpected(["repeat"], expected, repeat));
    return { ...source, value: workload, problems: [...source.problems, problem] };
  }
  const inRounds = (all: readonly Mapping[], key: string): Mapping[] =>
    Array.from({ length: Number(repeat) }, (_, at) =>
      all.map((one) => (key in one ? { ...one, [key]: `${one[key]}-${at + 1}` } : one)),
    ).flat();
  const checks = listIn(workload["check"]).flatMap((check, at) => {
    const isRepeated = phases.some(({ name }) => name && name === mappingIn(check)["phase"]);
    return (isRepeated ? inRounds([mappingIn(check)], "phase") : [check]).map((one) => ({
      one,
      at,
    }));
  });
  const locate: YamlSource["locate"] = (finding) => {
    const [list, at, ...rest] = finding.path;
    if (typeof at !== "number" || (list !== "phases" && list !== "check"))
      return source.locate(finding);
    const written = list === "phases" ? at % phases.length : (checks[at]?.at ?? at);
    const message = finding.message
      .replace(`${list}[${at}]`, `${list}[${written}]`)
      .replace(/^(phase \S+)-\d+/, "$1");
    return source.locate({ ...finding, path: [list, written, ...rest], message });
  };
  const check = checks.length > 0 && { check: checks.map(({ one }) => one) };
  return { ...source, value: { ...workload, phases: inRounds(phases, "name"), ...check }, locate };
}
