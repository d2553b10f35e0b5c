import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { copyText } from "./clipboard.ts";

/** Copies text to the clipboard and shows a confirmation, or a notice if the page lacks permission. */
export function CopyButton(props: {
  readonly text: () => string;
  readonly disabled?: boolean;
  readonly title?: string;
  readonly children: ComponentChildren;
}): VNode {
  const { text, disabled = false, title, children } = props;
  const [said, setSaid] = useState<string | null>(null);
  const say = (words: string) => {
    setSaid(words);
    setTimeout(() => setSaid(null), 1500);
  };
  const copy = async () => say((await copyText(text())) ? "Copied" : "Copy failed");
  return (
    <button type="button" onClick={copy} disabled={disabled} title={title} aria-live="polite">
      {said ?? children}
    </button>
  );
}
