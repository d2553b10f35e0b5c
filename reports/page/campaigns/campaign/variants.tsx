import type { VNode } from "preact";
import type { VariantValue } from "../../../campaign/variants.ts";
import { formatCount } from "../../../wording/describe.ts";
import { DataTable, numeric, Section } from "../../shared/table.tsx";

/** How often each value in the systems' `variants` ran, and how often it led to a finding. */
export function VariantsSection({ values }: { values: readonly VariantValue[] }): VNode | null {
  if (values.length === 0) return null;
  const tested = values.filter(({ conclusive }) => conclusive.length > 0).length;
  const counts = ["Runs", "Conclusive", "Invalid"].map((title) => numeric(title));
  return (
    <Section id="variants" title="Variants" note={`${tested} of ${values.length} values tested`}>
      <DataTable
        head={["System", "Value", ...counts]}
        rowHead={1}
        rows={values.map(({ subject, dimension, value, runs, conclusive }) => [
          subject,
          `${dimension}=${value}`,
          runs.length === 0 ? "never ran" : formatCount(runs.length),
          formatCount(conclusive.length),
          formatCount(runs.filter(({ verdict }) => verdict === "invalid").length),
        ])}
      />
    </Section>
  );
}
