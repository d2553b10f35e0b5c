import { undoJournal } from "./journal.ts";

// The last step of the agent's pod. After a failure, the kubelet runs it again.

// The pod's deletion must not interrupt it.
process.on("SIGTERM", () => {});
void undoJournal().then((isDone) => process.exit(isDone ? 0 : 1));
