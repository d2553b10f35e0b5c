/** The engine tries for half a second each time. */
const triesMax = 10;

/**
 * Pauses a container, and retries if the engine gives up: on a busy machine it may not freeze all processes in time, and lets
 * them continue. Rejects with any other error, or with the last one after too many tries.
 */
export async function freezeContainer(pause: () => Promise<unknown>): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await pause();
      return;
    } catch (error) {
      if (tries === triesMax || !String(error).includes("unable to freeze")) throw error;
    }
  }
}
