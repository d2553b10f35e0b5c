import { readdirSync } from "node:fs";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { parseDurationMs } from "../../../workloads/src/yaml/units.ts";
import { mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { testedFile, testedSecrets } from "../../applications/init/tested-file.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import { isBaseline, notesFile } from "../read-notes.ts";
import { fillWorkflow, nextForGitHub } from "./next-for-github.ts";

// For `init nightly`: adapts the GitHub Actions workflow to the campaign and the baseline in the current folder.

/** GitHub ends a job after six hours. */
const budgetMsMax = 5 * 3_600_000;
const baselineName = /baseline|accepted|known|^whitewater-findings\./i;

/** The files in the current folder that a night should use. They are only scanned, because they may be unfinished. */
function nightlyFiles(): { campaign: string; baseline: string | undefined; hasBudget: boolean } {
  // A workflow has no way to quote other characters.
  const names = readdirSync(".").filter((name) => /^\w[\w .-]*\.ya?ml$/.test(name));
  const preferred = ["nightly.yaml", "campaign.yaml", notesFile, "baseline.yaml"];
  const files = [...preferred.filter((name) => names.includes(name)), ...names.sort()].map(
    (file) => {
      const text = readText(file);
      return { file, text, keys: mappingIn(parseYamlSource(file, text).value) };
    },
  );
  const found = files.find(({ keys }) => "workloads" in keys && "seeds" in keys);
  // The campaign of a system file is its search.
  const campaign =
    found?.file ?? (testedFile() === "system.yaml" ? "system.yaml" : "campaign.yaml");
  const budget = found?.keys["budget"];
  const hasBudget = typeof budget === "string" && parseDurationMs(budget) <= budgetMsMax;
  // A baseline lets findings pass, so only its name shows that the user meant a file as one.
  const baseline = files.find((one) => baselineName.test(one.file) && isBaseline(one));
  return { campaign, baseline: baseline?.file, hasBudget };
}

export function fillNightly(text: string): string {
  const { campaign, baseline, hasBudget } = nightlyFiles();
  const accepting = baseline === undefined ? "" : ` --baseline ${shellWord(baseline)}`;
  const secrets = testedSecrets(campaign).filter((name) => name !== "PING_URL");
  const env = secrets.map((name) => `\n          ${name}: \${{ secrets.${name} }}`).join("");
  // A system file has no notifications.
  const filled = (
    campaign === "system.yaml"
      ? text.replace(" --notify campaign.yaml", "").replace(/ +env:\n +PING_URL.*\n/, "")
      : text.replace(/PING_URL: .*/, (line) => line + env)
  )
    .replaceAll("campaign.yaml", shellWord(campaign))
    .replace(" --budget 5h", (budget) => (hasBudget ? "" : budget))
    .replaceAll(' --out "$NIGHT"', (out) => accepting + out);
  return fillWorkflow(filled, campaign);
}

export function nextForNightly(file: string): string[] {
  const { campaign, baseline } = nightlyFiles();
  const add = baseline === undefined ? [] : [`git add ${shellWord(baseline)}`];
  const secrets = testedSecrets(campaign).map((name) => `gh secret set ${name}`);
  return [...new Set([...secrets, ...nextForGitHub(file, campaign), ...add])];
}
