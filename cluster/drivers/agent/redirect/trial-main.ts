import { prepareRules, setQueued } from "./nat-rules.ts";

// Runs alone in a container. Exits with 0 if calls can be redirected, or with 1 and the reason.

prepareRules()
  .then(() => setQueued(["127.0.0.1"], true))
  .catch(({ message }: Error) => {
    process.stderr.write(message);
    process.exitCode = 1;
  });
