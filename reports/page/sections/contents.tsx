import type { VNode } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { capitalized } from "../../wording/describe.ts";
import { hashOfState } from "../address/hash.ts";
import type { Links } from "../address/links.tsx";
import { CopyButton } from "../shared/copy-button.tsx";
import type { Timeline } from "../timeline/model/timeline-model.ts";

/** Any other section is named by its id. */
const names: Readonly<Record<string, string>> = { repeat: "Reproduce", next: "Next steps" };

/** A link to each section, and a button that copies a link to what the window shows. */
export function Contents({ timeline, links }: { timeline: Timeline; links: Links }): VNode {
  const [ids, setIds] = useState<readonly string[]>([]);
  // Each section decides for itself whether a run needs it.
  useLayoutEffect(() => setIds(sections().map(({ id }) => id)), [timeline]);
  const link = () => {
    const state = { ...timeline.state.get(), section: sectionInView() };
    return new URL(hashOfState(state, timeline.data.view), location.href).href;
  };
  return (
    <nav class="contents" aria-label="Sections">
      <div>
        {ids.map((id) => (
          <a
            key={id}
            href={`#${id}`}
            onClick={(event) => {
              if (event.ctrlKey || event.metaKey || event.shiftKey) return;
              event.preventDefault();
              links.toSection(id);
            }}
          >
            {names[id] ?? capitalized(id)}
          </a>
        ))}
      </div>
      <CopyButton text={link}>Copy link</CopyButton>
    </nav>
  );
}

function sections(): Element[] {
  return [...document.querySelectorAll("main > section[id]")];
}

/** The section with the most pixels in the window, unless the heading of another is at the top. */
function sectionInView(): string | null {
  const seen = sections().map((section) => {
    const { top, bottom } = section.getBoundingClientRect();
    const pixels = Math.min(bottom, innerHeight) - Math.max(top, 0);
    return { id: section.id, weight: top >= 0 && top < innerHeight / 8 ? innerHeight : pixels };
  });
  return seen.sort((a, b) => b.weight - a.weight)[0]?.id ?? null;
}
