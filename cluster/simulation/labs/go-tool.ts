import { execa } from "execa";
import { ClusterError } from "../../interfaces/errors.ts";

/** The first version that builds files from another location without querying Git about them. */
const oldestUsable = "1.18";
/** From this version on, Go downloads the toolchain that a module requires. */
const getsOthers = "1.21";

/** Throws `E_GO`, with advice, if no installed Go can build a module of this version. */
export async function checkGo(wanted: string): Promise<void> {
  const needed = isOlder(wanted, oldestUsable) ? oldestUsable : wanted;
  const install = `Install Go ${needed} or newer: https://go.dev/dl`;
  const { stdout, failed } = await execa("go", ["env", "GOVERSION"], { reject: false });
  if (failed || stdout === undefined)
    throw new ClusterError("E_GO", `Go was not found. ${install}`);
  const found = /\d+\.\d+/.exec(stdout)?.[0] ?? "0.0";
  if (isOlder(found, needed) && isOlder(found, getsOthers)) {
    throw new ClusterError(
      "E_GO",
      `Go ${found} is installed, but the lab needs ${needed}. ${install}`,
    );
  }
}

function isOlder(one: string, other: string): boolean {
  const [major = 0, minor = 0] = one.split(".").map(Number);
  const [otherMajor = 0, otherMinor = 0] = other.split(".").map(Number);
  return major < otherMajor || (major === otherMajor && minor < otherMinor);
}
