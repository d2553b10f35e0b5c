import { requireShaping } from "./shape-packets.ts";

// Runs alone in a container. Exits with 0 if packets can be delayed, or with 1 and the reason.

requireShaping().then(
  () => process.exit(0),
  ({ message }: Error) => {
    process.stderr.write(message);
    process.exitCode = 1;
    process.stderr.end(() => process.exit());
  },
);
