// Histories, results, JSON output and the labels of random streams keep the name that a fault had when it was released. The
// code, YAML files and messages use `Fault.name`. Translate only where a record is written or read.

const storedNames = new Map([["admin", "order"]]);

export function toStoredName(name: string): string {
  return storedNames.get(name) ?? name;
}

export function fromStoredName(stored: string): string {
  return storedNames.entries().find(([, one]) => one === stored)?.[0] ?? stored;
}
