import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";

/** Copies text to the clipboard and shows a confirmation, or a notice if the page lacks permission. */
export function CopyButton(props: {
  readonly text: () => string;
  readonly disabled?: boolean;
  readonly title?: string;
  readonly children: ComponentChildren;
}): VNode {
  const { text, disabled = false, title, children } = props;
  const [said, setStatus] = useState<string | null>(null);
  const say = (words: string) => {
    setStatus(words);
    setTimeout(() => setStatus(null), 1500);
  };
  const copy = async () => say((await copyText(text())) ? "Copied" : "Copy failed");
  return (
    <button type="button" onClick={copy} disabled={disabled} title={title} aria-live="polite">
      {said ?? children}
    </button>
  );
}

/**
 * Copies text to the clipboard and returns whether it succeeded. Call it from a click handler.
 *
 * A sandboxed page, or a page served over plain HTTP from another machine, may lack `navigator.clipboard` or the permission to
 * use it. The legacy method works there, because it needs only the click.
 */
async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copySelection(text);
  }
}

function copySelection(text: string): boolean {
  const focused = document.activeElement;
  const area = document.createElement("textarea");
  area.value = text;
  area.setAttribute("aria-hidden", "true");
  // Keep the element invisible but in the viewport, so that the page does not scroll to it.
  area.style.cssText = "position: fixed; top: 0; left: 0; opacity: 0";
  document.body.append(area);
  area.select();
  const isDone = document.execCommand("copy");
  area.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return isDone;
}
