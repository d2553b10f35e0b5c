import { listIn, type Mapping } from "../yaml/yaml-source.ts";

/** The clients that a search chooses run beside the user's `groups`, as one more group. */
export function besideGroups(drawn: Mapping, given: Mapping): Mapping {
  if (!("groups" in given)) return drawn;
  const { clients = 10, clientsMax, rate, ...others } = drawn;
  // Groups exclude these keys. If the user has set one, validation says so.
  const excluded = ["fitRate", "patientClients", "heldLocks", "readers"];
  const kept = Object.entries(others).filter(([key]) => key in given || !excluded.includes(key));
  const own = {
    name: "search",
    clients,
    ...(clientsMax !== undefined && { clientsMax }),
    ...(rate !== undefined && { rate }),
  };
  return { ...Object.fromEntries(kept), groups: [...listIn(given["groups"]), own] };
}
