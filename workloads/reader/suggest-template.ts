import type { Diagnostic } from "../yaml/diagnostic.ts";

/** The third-party systems that `whitewater init system --from` has a template for. */
const templates = /got "(etcd|redis|postgres|patroni|zookeeper|nats|mariadb|rabbitmq)[^"]*"/i;

/** Extends the schema error for a subject such as `etcd`, which is not built in and needs a system file. */
export function suggestTemplate(finding: Diagnostic): Diagnostic {
  const [key] = finding.path;
  const name = templates.exec(finding.message)?.[1]?.toLowerCase();
  if (name === undefined || (key !== "subject" && key !== "subjects")) return finding;
  const usage = key === "subject" ? "set system to that file instead" : "list that file in systems";
  const advice = `Run \`whitewater init system --from ${name}\` to create a system file, and ${usage}.`;
  return { ...finding, message: `${finding.message}. ${advice}` };
}
