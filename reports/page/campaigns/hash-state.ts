import { useEffect, useState } from "preact/hooks";

/** The reader's choices, stored in the URL hash so that a link shows the same view. */
export type HashState = Readonly<Record<string, string>>;

export type HashProps = {
  readonly state: HashState;
  readonly onChange: (change: HashState) => void;
};

/** Returns the fields of `#a=1&b=2` and a function to update them. An empty string removes a field. */
export function useHashState(): [HashState, (change: HashState) => void] {
  const [state, setState] = useState(readHash);
  useEffect(() => {
    const onChange = () => setState(readHash());
    addEventListener("hashchange", onChange);
    return () => removeEventListener("hashchange", onChange);
  }, []);
  const change = (fields: HashState) => {
    const next = Object.entries({ ...readHash(), ...fields }).filter(([, value]) => value !== "");
    // Replace instead of push, so that Back goes to the previous page and not through each typed letter.
    history.replaceState(history.state, "", `#${new URLSearchParams(next)}`);
    setState(Object.fromEntries(next));
  };
  return [state, change];
}

/**
 * Lets Back return to the same place. The browser cannot do that itself, because it restores the scroll position before the
 * script has rendered the page, and it does not restore open sections.
 */
export function keepPlace(): void {
  const folds = () => [...document.querySelectorAll("details")];
  const place = history.state as { top: number; open: boolean[] } | null;
  if (place !== null) {
    for (const [at, fold] of folds().entries()) fold.open = place.open[at] === true;
    scrollTo(0, place.top);
  }
  const save = () =>
    history.replaceState({ top: scrollY, open: folds().map((one) => one.open) }, "");
  for (const event of ["click", "toggle", "scrollend"]) addEventListener(event, save, true);
}

function readHash(): HashState {
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
}
