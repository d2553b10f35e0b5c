import { useEffect, useRef, useState } from "preact/hooks";

/** Whether the server responds. It is `off` before the first request and on a page opened from disk. */
export type Connection = "off" | "live" | "lost";

const everyMs = 2_000;

/**
 * Polls the server for JSON, two seconds after each response, and calls `onNews` if the response changed. A null address
 * disables polling. A changed address applies from the next poll.
 */
export function useNews<T>(address: string | null, onNews: (news: T) => void): Connection {
  const [connection, setConnection] = useState<Connection>("off");
  const latest = useRef({ address, onNews });
  latest.current = { address, onNews };
  useEffect(() => {
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let known = "";
    const ask = async () => {
      const asked = latest.current;
      if (asked.address === null) return;
      const text = await textAt(asked.address);
      if (isOver) return;
      setConnection(text === null ? "lost" : "live");
      // A response from a different URL counts as new, even if its text is the same.
      const answer = `${asked.address} ${text}`;
      if (text !== null && answer !== known) asked.onNews(JSON.parse(text) as T);
      known = answer;
      timer = setTimeout(ask, everyMs);
    };
    void ask();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, []);
  return connection;
}

/** Returns null if the request fails or the response is an error. */
async function textAt(address: string): Promise<string | null> {
  try {
    const response = await fetch(address);
    return response.ok ? await response.text() : null;
  } catch {
    return null;
  }
}
