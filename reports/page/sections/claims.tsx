import type { VNode } from "preact";
import { claimsOf } from "../../claims/claims-of.ts";
import { claimTones, wordForHeld } from "../../claims/word-claims.ts";
import type { RunResult } from "../../result.ts";
import { marks } from "../../summary/blocks.ts";
import type { ViewModel } from "../../view-model.ts";
import { plural } from "../../wording/describe.ts";
import { overloadFirst } from "../../wording/overload.ts";
import { prose } from "../shared/prose.tsx";
import { Section, Table } from "../shared/table.tsx";

const meanings: Partial<Record<RunResult["verdict"], string>> = {
  vacuous: "No check found an anomaly, but a required claim did not hold. Its line says why.",
  unknown:
    "The checks could not reach a verdict. This is not a failure of the system, " +
    "but it is not a pass either.",
};

const tones = { ...claimTones, optional: "vacuous" };

/** What the run showed and what it did not, in the words of the terminal. */
export function Claims({ view }: { view: ViewModel }): VNode {
  const { result } = view;
  const claims = claimsOf(result);
  const { lines, tally, excluded } = view.claims;
  const wordFor = (status: string) => (status === "held" ? wordForHeld(claims) : status);
  const meaning = meanings[result.verdict];
  const causes = meaning ? [meaning, ...overloadFirst(result), ...result.environment] : [];
  return (
    <Section id="claims" title="Claims" note={tally}>
      {causes.map((cause) => (
        <p key={cause}>{prose(cause)}</p>
      ))}
      <ul>
        {lines.map(({ status, label, text }) => (
          <li key={label + text} class={`claim ${tones[status]}`}>
            <b class="chip">
              <span role="img" aria-label={wordFor(status)}>
                {marks[claimTones[status]]}
              </span>{" "}
              {label}
            </b>
            <p>{prose(text)}</p>
          </li>
        ))}
      </ul>
      {excluded !== null && <p class="meaning">Excluded: {prose(excluded)}</p>}
      <details>
        <summary>Show {plural(claims.length, "claim")} in detail</summary>
        <Table head={["Status", "Claim", "Need", "Source", "Evidence or reason"]}>
          {claims.map((claim, at) => (
            <tr key={at}>
              <td class={`chip ${tones[claim.status]}`}>{wordFor(claim.status)}</td>
              <td title={claim.id}>{prose(claim.text)}</td>
              <td>{claim.need}</td>
              <td>{prose(claim.source)}</td>
              <td>{prose(claim.status === "held" ? claim.evidence : claim.reason)}</td>
            </tr>
          ))}
        </Table>
      </details>
    </Section>
  );
}
