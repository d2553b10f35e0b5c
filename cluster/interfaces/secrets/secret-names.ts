// All that Whitewater guesses about secrets from a name. A guess decides only what is shown, and never a verdict.

/** The endings of names, as patterns. Each context also has those above it. */
const endings = {
  /** Next to these, even an ordinary word such as `postgres` is a password. */
  password: "pass(?:word|wd|phrase)|[_-]pass|[_-]pwd|secret|requirepass|masterauth",
  /** In a response or a log, where a name such as `order_key` is usually an id. */
  field:
    "(?<!cluster[_-])token|jwt|[cx]srf|(?:api|access|private|secret)[_-]?key|authorization|cookie",
  /** Variables, headers and the keys of a configuration. */
  setting: "token|[_-](?:key|pat|psk)",
  /** Variables whose values are withheld, although many of them are harmless. */
  doubtful: String.raw`(?:passw|secret|token|credential|licen[sc]e|webhook|(?:^|_)(?:pass|pwd?)_|(?:^|_)(?:pat|psk|tok|creds?)(?![a-z])|(?:api|access|private)_?key).*|(?:pass|pwd?|pin|keys?|auth|salt|sig|signature|cookie)\d*`,
};

/** For patterns that find a name inside a text. */
export const passwordNames: string = `(?:${endings.password})`;
export const fieldNames: string = `(?:${endings.password}|${endings.field})`;
export const groupNames: string = `(?:${fieldNames}|credential)s?`;

function endsIn(...patterns: string[]): (name: string) => boolean {
  const pattern = new RegExp(`(?:${patterns.join("|")})$`, "i");
  return (name) => pattern.test(name);
}

type Test = (name: string) => boolean;

export const isSecretField: Test = endsIn(fieldNames);
/** An object or a list, such as `tokens`, whose parts may have any name. */
export const isSecretGroup: Test = endsIn(groupNames);
export const isSecretName: Test = endsIn(fieldNames, endings.setting);
export const mayBeSecretName: Test = endsIn(fieldNames, endings.setting, endings.doubtful);
/** A hidden field of a form, which protects it from forgery. */
export const isFormSecret: Test = endsIn("(?:[cx]srf|token|nonce).*");

/** The random words in these variables are hashes, ids and names. */
export function isPublicName(name: string): boolean {
  const isPublic = /(^|_)((TAG|IMAGE|VERSION|COMMIT|SHA|ID)(_|$)|(NAME|ENV|REGION|BUCKET)$)/i;
  return isPublic.test(name) && !mayBeSecretName(name);
}
