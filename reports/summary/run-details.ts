// The sections of a run's summary that only a report has room for.
import type { FaultResult, RunResult } from "../result.ts";
import type { ViewModel } from "../view-model.ts";
import { checkName } from "../wording/check-name.ts";
import { formatCount, formatMoment, withClients } from "../wording/describe.ts";
import { exercisedLines } from "../wording/exercised.ts";
import { faultEvidence } from "../wording/fault-evidence.ts";
import { describeTargets } from "../wording/node-list.ts";
import { phaseCells, phaseColumns } from "../wording/phase-table.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import {
  code,
  list,
  paragraph,
  row,
  rows,
  type Section,
  section,
  short,
  strong,
  table,
} from "./blocks.ts";
import { testedSections } from "./exploration-summary.ts";

const faultsMax = 40;
const reasonsMax = 10;
const factsMax = 60;

/** What went wrong around the run, and which evidence is missing. Readers need it directly below the verdict. */
export function limitSection({ result, evidence, kubernetes }: ViewModel): Section | null {
  const gaps = [evidence.history ?? [], evidence.inside].flat();
  const more = gaps.length - reasonsMax;
  return section(
    null,
    list(result.environment.slice(0, reasonsMax).map(short)),
    gaps[0] && paragraph(strong("Missing evidence")),
    list([
      ...gaps.slice(0, reasonsMax),
      more > 0 && `and ${formatCount(more)} more: see report.html`,
    ]),
    ...(kubernetes?.overlaps ?? [])
      .slice(0, reasonsMax)
      .map(({ sentence }) => paragraph([strong("Observation:"), ` ${sentence}`])),
  );
}

export function detailSections({ result, phases, explored }: ViewModel): (Section | null)[] {
  const checks = result.checks.map((check) => [
    checkName(check),
    `${verdictMarks[check.verdict]} ${check.verdict}`,
    withClients(check.summary),
  ]);
  const phaseHead = phaseColumns.map((title) => title.toLowerCase());
  const facts = Object.entries({ run: result.run, ...result.provenance })
    .slice(0, factsMax)
    .map(([name, value]) => [name, code(short(value))]);
  return [
    section("Checks", table(["check", "verdict", "summary"], checks)),
    section("Phases", table(phaseHead, phases.slice(0, faultsMax).map(phaseCells))),
    ...(explored ? testedSections(result) : [faultSection(result)]),
    section("Environment", table(["name", "value"], facts)),
  ];
}

function faultSection(result: RunResult): Section | null {
  const more = result.faults.length - faultsMax;
  const head = ["fault", "targets", "from", "to", "took effect", "probe evidence"];
  const cells = result.faults.slice(0, faultsMax).map((fault) => faultCells(fault, result));
  return section(
    "Faults",
    rows(exercisedLines(result).map(([label, text]) => row(label, text))),
    table(head, cells) ?? paragraph("No faults were scheduled."),
    more > 0 && paragraph(`and ${formatCount(more)} more`),
  );
}

function faultCells(fault: FaultResult, result: RunResult): string[] {
  const moment = (ns: number | null) => (ns === null ? "–" : formatMoment(ns));
  const effect = { true: "✓ yes", false: "✕ no", null: "not verified" }[`${fault.effective}`];
  return [
    fault.id,
    describeTargets(fault, result) || "–",
    moment(fault.injectedAt),
    moment(fault.healedAt),
    fault.skipped === null ? effect : "skipped",
    fault.skipped ?? faultEvidence(fault),
  ];
}
