/** How often to try, by the engine's message. One try takes half a second with cgroup v1, and 10 s with v2. */
const triesMax = { "unable to freeze": 10, "waiting for the cgroup to freeze": 3 };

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
      const mayRetry = Object.entries(triesMax).some(
        ([message, max]) => tries < max && String(error).includes(message),
      );
      if (!mayRetry) throw error;
    }
  }
}
