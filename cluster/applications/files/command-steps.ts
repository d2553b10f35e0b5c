// A step with `in` and `run` prepares an object that no route creates.
import { messageOf } from "porcupine-ts/internal";
import type { CommandOutcome, RunCheck } from "../../interfaces/command-checks.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import type { Completion } from "../../interfaces/system.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { type Answer, parseBody } from "../../systems/clients/http-messages.ts";
import { LoginError } from "../../systems/clients/login.ts";
import { logInNamed, type Sender, valuesIn } from "../../systems/clients/send-in-session.ts";
import { commandNodes } from "../../systems/command-checks.ts";
import { variablesIn } from "../../systems/compile-template.ts";
import { type Context, Converter } from "../../systems/converter.ts";
import { writtenOperations } from "../../systems/custom-operations.ts";
import type { SystemConfig } from "../../systems/system-config.ts";
import type { CommandStep, RequestOperation, SystemClient } from "../../systems/system-file.ts";
import { askNames, declaredNames, sessionNames } from "../../systems/template-names.ts";

/** The prefix keeps an argument such as `path` from replacing a variable that the command needs. */
function variableOf(argument: string): string {
  return `ARG_${argument.replace(/\W/g, "_").toUpperCase()}`;
}

export function withCommands(
  client: SystemClient,
  written: SystemConfig,
  context: Context,
): SystemClient {
  if (client.kind !== "http") return client;
  const [configs, convert] = [new Map(writtenOperations(written)), new Converter(context)];
  const operations = mapValues(client.operations, (operation, f) => {
    const { in: service = "", run, env } = configs.get(f) ?? {};
    if (run === undefined) return operation;
    const path = ["operations", f];
    const names = ["key", "value", ...declaredNames(written, path)];
    if (variablesIn(run).some((name) => names.includes(name))) {
      const message =
        "run: is no template. The argument `title` is in $ARG_TITLE, and `env` passes other values";
      context.report({ path: [...path, "run"], message });
    }
    const command: CommandStep = {
      node: commandNodes(service, path, context)[0] ?? "",
      run,
      env: convert.texts(env, askNames, [...path, "env"]),
      needsSession:
        operation.uses?.some((name) => ["token", ...sessionNames(written)].includes(name)) === true,
    };
    return { ...operation, command };
  });
  return { ...client, operations };
}

/** Values reach the command only as words of `env`, so no shell reads them. */
export async function runCommandStep(
  operation: RequestOperation,
  sender: Sender,
  { runCheck, onAnswer }: { runCheck?: RunCheck | undefined; onAnswer?: (answer: Answer) => void },
): Promise<Completion> {
  const { node, run, env, needsSession } = operation.command as CommandStep;
  let type: "fail" | "info" = "fail";
  try {
    if (runCheck === undefined) throw new Error("a command needs containers");
    await logInNamed(operation, sender);
    const session = needsSession ? await sender.sessions?.of(sender.user, sender) : undefined;
    const values = valuesIn(session, sender);
    const variables = [
      ...Object.entries(values["value"] ?? {}).map(([name, one]) => [variableOf(name), one]),
      ...Object.entries(mapValues(env, (text) => text(values))),
    ].map(
      ([name, one]) =>
        `${name}=${typeof one === "object" && one ? JSON.stringify(one) : (one ?? "")}`,
    );
    const words = typeof run === "string" ? ["sh", "-c", run] : run;
    const outcome = await new Promise<CommandOutcome>((done) => {
      const timeout = { error: "timeout", hasExited: false };
      const timer = setTimeout(done, sender.channel.untilMs - performance.now(), timeout);
      runCheck(node, variables.length === 0 ? run : ["env", ...variables, ...words], (end) => {
        clearTimeout(timer);
        done(end);
      });
    });
    if (outcome.error !== undefined)
      return { type: outcome.hasExited ? "fail" : "info", error: outcome.error, command: true };
    type = "info";
    onAnswer?.({ kind: "answer", status: null, headers: {}, text: outcome.output });
    const value = operation.value?.({ ...values, body: parseBody(outcome.output) }) ?? null;
    return { type: "ok", value, command: true };
  } catch (error) {
    const stage = type === "fail" ? "not run" : "cannot parse the output";
    const access = error instanceof LoginError && { accessError: error.accessError };
    return { type, error: `${stage}: ${hideSecrets(messageOf(error))}`, ...access, command: true };
  }
}
