import { decodeText } from "porcupine-ts";
import { isAlias, isScalar, parseDocument, visit } from "yaml";
import { hideSecrets } from "../../interfaces/secrets.ts";
import { envLine } from "../compose/read-env-file.ts";
import { isSecretName } from "../system-secrets.ts";

/** Values that are not secrets, as in `ALLOW_EMPTY_PASSWORD: yes`. */
const isSwitch = /^(|null|yes|no|true|false|[01])$/i;
const withDefault = /\$\{(\w+)(:?-)[^${}]+\}/g;

/**
 * Replaces each secret in a system file, Compose file or env file with `***`. This includes secrets that are too short to
 * search for and are recognized only by name. Returns the same bytes if there are none.
 */
export function hideByName(bytes: Buffer, holds: "yaml" | "variables"): Buffer {
  const text = holds === "yaml" ? decodeText(bytes) : bytes.toString();
  const hidden = hideSecrets(holds === "yaml" ? hideInYaml(text) : hideInVariables(text));
  return hidden === text ? bytes : Buffer.from(hidden);
}

export function isSecret(name: string, value: string): boolean {
  return (isSecretName(name) && !isSwitch.test(value)) || hideSecrets(value) !== value;
}

/** If the value comes from a variable, only its default needs hiding. */
function hideValue(name: string, value: string): string {
  const isNamed = isSecretName(name) && !isSwitch.test(value);
  if (isNamed && !/^\$[A-Z_][A-Z\d_]*$|\$\{/.test(value)) return "***";
  return hideSecrets(value).replaceAll(withDefault, (whole, variable: string, sign: string) =>
    isNamed || isSecretName(variable) ? `\${${variable}${sign}***}` : whole,
  );
}

function hideInYaml(text: string): string {
  // With every scalar a string, `0755` and large integers are written back as they were.
  const document = parseDocument(text, { schema: "failsafe" });
  let isChanged = false;
  const change = (node: unknown, hide: (value: string) => string): void => {
    const scalar = isAlias(node) ? node.resolve(document) : node;
    if (!isScalar(scalar)) return;
    const hidden = hide(String(scalar.value));
    if (hidden === String(scalar.value)) return;
    scalar.value = hidden;
    isChanged = true;
  };
  visit(document, {
    Pair: (_, { key, value }) => change(value, (written) => hideValue(String(key), written)),
    Seq: (_, { items }) => {
      for (const item of items) {
        change(item, (written) => {
          const [before = "", name = ""] = /^([\w.-]+)=/.exec(written) ?? [];
          return before + hideValue(name, written.slice(before.length));
        });
      }
    },
  });
  return isChanged ? document.toString({ lineWidth: 0 }) : text;
}

function hideInVariables(text: string): string {
  return text.replaceAll(envLine, (whole, ...found) => {
    const { name, single, double, plain = "" } = found.at(-1);
    const value: string = single ?? double ?? plain.trim();
    const hidden = hideValue(name, value);
    return hidden === value ? whole : `${name}="${hidden}"`;
  });
}
