import { reasonOf } from "./engine-error.ts";

// Engines provide no error codes, so these patterns have the wordings of Docker, containerd and Podman.

type PullFailure = "refused" | "unreachable" | "absent";

/** In the order in which they are tested. A refusal can name the same request as a network error. */
const failures: readonly (readonly [PullFailure, RegExp])[] = [
  [
    "refused",
    /toomanyrequests|too many requests|rate limit|incorrect username|token .*expired|status(?: code)?: 5\d\d/i,
  ],
  [
    "unreachable",
    /dial tcp|no such host|proxyconnect|TLS handshake|Client\.Timeout|failed to do request|Get "?https?:\S+\/v2\/"?: (?!unauthorized|denied)/,
  ],
  [
    "absent",
    /not found|(?:manifest|name) unknown|no matching manifest|no image|does not match the specified platform|invalid reference|denied|not authorized|no basic auth|anonymous token/,
  ],
  // The classic image store keeps one variant under a digest, so only the tag can provide another.
  ["absent", /cannot overwrite digest/i],
  // A stale login. Some responses to a missing login have this word too, so it comes last.
  ["refused", /unauthorized: |: 401 Unauthorized/],
];

/**
 * Why a pull failed. `absent`: the registry has no such image for this user and platform. `refused`: it may have the image,
 * but did not deliver it this time. Null: another cause, such as a full disk.
 */
export function pullFailureOf(error: unknown): PullFailure | null {
  return failures.find(([, words]) => words.test(reasonOf(error)))?.[0] ?? null;
}
