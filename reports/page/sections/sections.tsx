import type { VNode } from "preact";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { FaultResult, RunResult } from "../../result.ts";
import type { ViewModel } from "../../view-model.ts";
import { describeAccounting, describeWrites } from "../../wording/accounting.ts";
import { checkName } from "../../wording/check-name.ts";
import { formatCount, formatMoment, plural, withClients } from "../../wording/describe.ts";
import { exercisedLines } from "../../wording/exercised.ts";
import { faultEvidence } from "../../wording/fault-evidence.ts";
import { describeTargets } from "../../wording/node-list.ts";
import { Link, LogLink } from "../address/links.tsx";
import { CopyButton } from "../shared/copy-button.tsx";
import { hueOf } from "../shared/fault-color.ts";
import { prose } from "../shared/prose.tsx";
import { numeric, Section, Table } from "../shared/table.tsx";
import { Figures } from "./figures.tsx";

// The sections of the page that have no state.

/** Shows how hard the system was exercised, which limits what the verdict is worth. */
export function Exercised({ result }: { result: RunResult }): VNode | null {
  const lines = exercisedLines(result);
  if (lines.length === 0) return null;
  return (
    <Section id="exercised" title="What the run exercised">
      <ul>
        {lines.map(([label, text]) => (
          <li key={text}>
            <b>{label}:</b> {prose(text)}
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function Faults({ view }: { view: ViewModel }): VNode {
  const { faults, environment } = view.result;
  const injected = faults.filter(({ skipped }) => skipped === null);
  const skipped = faults.filter((fault) => fault.skipped !== null);
  return (
    <Section id="faults" title="Faults">
      {faults.length === 0 && <p class="hint">No faults were injected.</p>}
      {injected.length > 0 && (
        <Table
          caption="Click a fault to show it on the timeline, or a time to show the logs."
          head={[
            "Fault",
            "Targets",
            numeric("From"),
            numeric("To"),
            numeric("Operations"),
            "Took effect",
            "Probe evidence",
          ]}
        >
          {injected.map((fault) => (
            <FaultRow
              key={fault.id}
              fault={fault}
              band={view.bands.find(({ id }) => id === fault.id)}
              targets={describeTargets(fault, view.result)}
              met={view.operationsDuring[fault.id]}
              isGone={!environment.some((trouble) => isNotGone(trouble, fault.id))}
            />
          ))}
        </Table>
      )}
      {skipped.length > 0 && <SkippedFaults faults={skipped} />}
    </Section>
  );
}

/** Whether `trouble` says that this fault outlasted its heal. That is shown next to the fault. */
function isNotGone(trouble: string, id: string): boolean {
  // The first phrase is that of earlier versions.
  return ["was not gone after heal", "was still active after"].some((phrase) =>
    trouble.startsWith(`${id} ${phrase}`),
  );
}

/** Skipped faults had no effect, so they share one line. */
function SkippedFaults({ faults }: { faults: readonly FaultResult[] }) {
  return (
    <details class="skipped-faults">
      <summary>
        {plural(faults.length, "scheduled fault")} {faults.length === 1 ? "was" : "were"} skipped
        <small> expand for the reasons</small>
      </summary>
      <ul>
        {faults.map(({ id, skipped }) => (
          <li key={id}>
            {id}: {prose(skipped ?? "")}
          </li>
        ))}
      </ul>
    </details>
  );
}

type FaultRowProps = {
  readonly fault: FaultResult;
  /** Undefined if the fault was never injected. */
  readonly band: FaultBand | undefined;
  readonly targets: string;
  /** How many operations were invoked while the fault was active. */
  readonly met: number | undefined;
  /** The probes after the heal saw no remaining effect. */
  readonly isGone: boolean;
};

function FaultRow({ fault, band, targets, met, isGone }: FaultRowProps) {
  const moment = (at: number | null) =>
    at === null ? "–" : <LogLink at={at}>{formatMoment(at)}</LogLink>;
  const shape = fault.detail["shape"] ?? fault.detail["kind"] ?? fault.detail["signal"];
  const effect = { true: "✓ yes", false: "✕ no", null: "not verified" }[`${fault.effective}`];
  return (
    <tr>
      <th scope="row">
        <i class="swatch fault" style={hueOf(fault.fault)} />{" "}
        {band ? <Link to={({ toFault }) => toFault(band)}>{fault.id}</Link> : fault.id}
        {typeof shape === "string" && <small> {shape}</small>}
      </th>
      <td data-label="Targets" title={fault.targets.join(" ")}>
        {targets || "–"}
      </td>
      <td class="number" data-label="From">
        {moment(fault.injectedAt)}
      </td>
      <td class="number" data-label="To">
        {moment(fault.healedAt)}
      </td>
      <td class="number" data-label="Operations">
        {met === undefined ? "–" : formatCount(met)}
      </td>
      <td data-label="Took effect">
        {effect}
        {isGone || <small class="not-gone">still active after healing</small>}
      </td>
      <td data-label="Probe evidence">{faultEvidence(fault)}</td>
    </tr>
  );
}

export function Command({ command }: { command: string }): VNode {
  return (
    <div class="command">
      <pre>
        <code>{command}</code>
      </pre>
      <CopyButton text={() => command}>Copy</CopyButton>
    </div>
  );
}

export function Checks({ result }: { result: RunResult }): VNode {
  const [checks, writes] = [result.checks, describeWrites(result)];
  return (
    <Section id="checks" title="Checks">
      <Table head={["Check", "Verdict", "Summary", "Statistics", numeric("Duration")]}>
        {checks.map((check) => (
          <tr key={checkName(check)}>
            <th scope="row">{checkName(check)}</th>
            <td>
              <span class={`chip ${check.verdict}`}>{check.verdict}</span>
            </td>
            <td>
              {prose(withClients(check.summary))}
              {check.accounting && <div>Examined {describeAccounting(check.accounting)}</div>}
            </td>
            <td class="figures">
              <Figures stats={check.stats} />
            </td>
            <td class="number">{formatCount(Math.round(check.tookMs))} ms</td>
          </tr>
        ))}
      </Table>
      {writes.length > 0 && (
        <>
          <h3>Acknowledged writes</h3>
          <ul>
            {writes.map(({ text, meaning }) => (
              <li key={text}>
                <b>{`${text}.`}</b> {meaning}
              </li>
            ))}
          </ul>
        </>
      )}
    </Section>
  );
}

export function Environment({ result }: { result: RunResult }): VNode {
  const { environment, faults } = result;
  const troubles = environment.filter(
    (trouble) => !faults.some(({ id }) => isNotGone(trouble, id)),
  );
  const lasting = environment.length - troubles.length;
  const ofArrivals = result.arrivals === undefined ? "" : ` of ${formatCount(result.arrivals)}`;
  const facts: [string, string][] = [
    ["run", result.run],
    ["operations not sent", formatCount(result.droppedArrivals) + ofArrivals],
    ...Object.entries(result.provenance),
  ];
  return (
    <Section id="environment" title="Environment">
      {lasting > 0 && (
        <p>
          {plural(lasting, "fault")} in the table above {lasting === 1 ? "was" : "were"} still
          active after healing.
        </p>
      )}
      {troubles.length > 0 && (
        <ul class="troubles">
          {troubles.map((trouble) => (
            <li key={trouble}>{prose(trouble)}</li>
          ))}
        </ul>
      )}
      <dl class="facts-grid">
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </Section>
  );
}
