import { existsSync } from "node:fs";
import { userInfo } from "node:os";
import { basename, dirname, join } from "node:path";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { missing, nameAfterFile, type Template } from "../../applications/init/template.ts";
import { isApplication, testedFile } from "../../applications/init/tested-file.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { fillNightly, nextForNightly } from "./nightly-workflow.ts";

const folder = "cluster/cli/templates";
const searchOfSystem = `# The search generates new fault sequences in every campaign, and reports what earlier campaigns did not reach.
# Add default to the list for the default run.
workloads: [search]
systems: [system.yaml]`;
const exploreFirst =
  "\nexplore: true # first race the application's writes and fail their calls, for up to a third of the budget";
const installedCommand = "node_modules/.bin/whitewater";

/** Templates for a campaign, and for running it unattended every night. */
export const unattendedTemplates: ReadonlyMap<string, Template> = new Map<string, Template>([
  [
    "campaign",
    {
      sources: [`${folder}/campaign.yaml`],
      file: "campaign.yaml",
      fill: fillCampaign,
      next: (file) => [...missing([testedFile()]), `${typedCommand("campaign", file)} --dry-run`],
    },
  ],
  [
    "nightly",
    {
      sources: [`${folder}/nightly.yml`],
      file: ".github/workflows/whitewater-nightly.yml",
      fill: fillNightly,
      next: nextForNightly,
    },
  ],
  [
    "systemd",
    {
      sources: [`${folder}/whitewater.service`, `${folder}/whitewater.timer`],
      file: "whitewater.service",
      fill: (text) =>
        placed(text, (path) => path.replaceAll("%", "%%"), unitWord).replace(
          "User=whitewater",
          `User=${userInfo().username}`,
        ),
      next: (file) => {
        const units = [file, `${dirname(file)}/whitewater.timer`].map(shellWord).join(" ");
        return [
          ...missing([testedFile(), "campaign.yaml"]),
          `sudo cp ${units} /etc/systemd/system/`,
          "sudo systemctl enable --now whitewater.timer",
        ];
      },
    },
  ],
  [
    "cron",
    {
      sources: [`${folder}/whitewater.cron`],
      file: "whitewater.cron",
      fill: (text) => placed(text, (path) => shellWord(path).replaceAll("%", "\\%")),
      next: (file) => [
        ...missing([testedFile(), "campaign.yaml"]),
        `(crontab -l; cat ${shellWord(file)}) | crontab -`,
      ],
    },
  ],
  [
    "image",
    {
      sources: [`${folder}/whitewater.Dockerfile`],
      file: "whitewater.Dockerfile",
      fill: (text, file) => text.replace("whitewater.Dockerfile", shellWord(file)),
      next: (file) => [
        ...missing([testedFile(), "campaign.yaml"]),
        `docker build -f ${shellWord(file)} -t whitewater-campaign .  # see ${basename(file)} for the run command`,
      ],
    },
  ],
  [
    "devcontainer",
    {
      sources: [`${folder}/devcontainer.json`],
      file: ".devcontainer/devcontainer.json",
      next: (file) => [
        `git add ${shellWord(file)}  # editors that support dev containers offer to reopen the folder in one`,
      ],
    },
  ],
]);

/** A system file gets the search, which chooses its own faults and runs until the budget is spent. */
function fillCampaign(text: string, file: string): string {
  const named = nameAfterFile("campaign")(text, file);
  if (testedFile(dirname(file)) === "workload.yaml") return named;
  const explore = isApplication(join(dirname(file), "system.yaml")) ? exploreFirst : "";
  return named
    .replace(/^# With --driver sim.*\nworkloads: .*/m, searchOfSystem + explore)
    .replace("count: 20 }", "count: 1000 }")
    .replace(/^(?=schedules:|bugs:|expect:)/gm, "# ");
}

/** Fills in the current folder and Node executable, which neither cron nor systemd would find. */
function placed(text: string, quote: (path: string) => string, quoteCommand = quote): string {
  const path = "/usr/local/bin:/usr/bin:/bin";
  const bin = dirname(process.execPath);
  const full = path.split(":").includes(bin) ? path : `${bin}:${path}`;
  // npm creates no link for a checkout or a global installation.
  const command = existsSync(installedCommand)
    ? installedCommand
    : quoteCommand(join(projectRoot, "cluster/cli/whitewater.mjs"));
  return text
    .replaceAll("/srv/whitewater", () => quote(process.cwd()))
    .replace(` ${installedCommand}`, () => ` ${command}`)
    .replace(path, () => full);
}

/** One argument of `ExecStart`, in which systemd expands `%` and `$`. */
function unitWord(word: string): string {
  return JSON.stringify(word).replace(/[%$]/g, "$&$&");
}
