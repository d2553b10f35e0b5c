import { InputError } from "../interfaces/errors.ts";
import { environment } from "../interfaces/utilities/environment.ts";

// A safety guard for a remote Docker host and for the remote `stores` of a local application. The variable lists the allowed
// hosts.

const variable = "WHITEWATER_ALLOW_HOSTS";

/** Only the user can allow a test to use another machine, and no file can. `risk` says what would happen there. */
export function requireAllowedHost(host: string, risk: string): void {
  const allowed = (environment()[variable] ?? "").split(",").map((one) => one.trim());
  if (!allowed.includes(host))
    throw new InputError(`${risk}. If that does no harm, set ${variable}=${host}`);
}
