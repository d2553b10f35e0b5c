// Classifies the files that a run stores or a bundle includes. The kind decides whether a file is masked or left out.
import { basename } from "node:path";

/** Matches a relative path up to the end of its first folder of installed packages. */
export const dependencyFolder: RegExp =
  /^(.*?\/)??(node_modules|site-packages|vendor|\.?venv)(?=\/|$)/;

/** A file directly in `vendor` or in a virtual environment, such as `pip.conf`, is the user's. */
const dependency = /(^|\/)(node_modules|site-packages|(vendor|\.?venv)\/[^/]+)\/|\.min\.js$/;
const documentation =
  /\.(md|mdx|markdown|rst|adoc)$|(^|\/)(README|CHANGELOG|LICEN[SC]E)(\.txt)?$|(^|\/)docs?\/.*\.(txt|html)$/i;
const program =
  /\.(py|[cm]?[jt]sx?|go|rb|php|pl|lua|java|kt|scala|swift|dart|exs?|erl|clj|rs|c|cc|[ch]pp|h|cs|vue|svelte|html|ejs|s?css|map|sql|graphql|proto|prisma)$/;

/** Key stores, and files in which tools keep credentials. */
const privateName =
  /\.(key|p12|pfx|jks|keytab|keystore)$|^\.(env|netrc|pgpass|npmrc)\b|^(credentials|secrets?|passwords?|passwd)(\.(json|ya?ml|toml|txt))?$/i;
const privatePath =
  /(^|\/)\.(envrc|erlang\.cookie|git-credentials|htpasswd|my\.cnf|pypirc|s3cfg|vault-token|\w+_history|(auth|aws|gnupg|kube)\/.*|docker\/config\.json)$/;

/** `name` is relative to the user's project, which may itself be below a folder named `vendor`. */
export function isDependency(name: string): boolean {
  return dependency.test(name);
}

/** Whether the passwords and keys in this file are examples, and not the user's. */
export function hasOnlyExamples(name: string): boolean {
  return isDependency(name) || documentation.test(name);
}

export function isProgram(name: string, text: string): boolean {
  return program.test(name) || /^#!.*\b(node|python|ruby|perl)/.test(text);
}

/** Such a file is not YAML until it is rendered. */
export function isHelmTemplate(text: string): boolean {
  return /^[ -]*([\w./-]+: +)?\{\{/m.test(text);
}

export function hasPrivateName(name: string): boolean {
  return !isDependency(name) && (privateName.test(basename(name)) || privatePath.test(name));
}

/** A program that reads keys has their first line too, but no key after it. So do the comments of a chart. */
export function hasPrivateKey(name: string, bytes: Buffer, isKubernetes = false): boolean {
  const text = hasOnlyExamples(name) ? "" : bytes.toString("latin1");
  return isKubernetes || isProgram(name, text)
    ? /-----BEGIN [A-Z ]*PRIVATE KEY.{0,200}?[A-Za-z\d+/]{40}/s.test(text)
    : /-----BEGIN [A-Z ]*PRIVATE KEY/.test(text);
}
