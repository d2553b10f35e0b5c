import type { ComponentChildren, VNode } from "preact";

/** A section of a page, which its heading labels for screen readers. */
export function Section(props: {
  readonly id: string;
  readonly title: string;
  readonly note?: string;
  readonly children: ComponentChildren;
}): VNode {
  const { id, title, note, children } = props;
  return (
    <section id={id} aria-labelledby={`${id}-title`}>
      <h2 id={`${id}-title`}>
        {title}
        {note && [" ", <small>{note}</small>]}
      </h2>
      {children}
    </section>
  );
}

/** A table that scrolls sideways. A string in `head` is a plain column heading, and `children` are the rows. */
export function Table(props: {
  readonly class?: string;
  readonly caption?: string;
  readonly head: readonly (string | VNode)[];
  readonly children: ComponentChildren;
}): VNode {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keys
    <div class="scroll" tabIndex={0}>
      <table class={props.class}>
        {props.caption && <caption>{props.caption}</caption>}
        <thead>
          <tr>{props.head.map((one) => (typeof one === "string" ? <th>{one}</th> : one))}</tr>
        </thead>
        <tbody>{props.children}</tbody>
      </table>
    </div>
  );
}

/** A table of plain cells. The column `rowHead` names the rows, and that of a `numeric` heading is aligned as numbers. */
export function DataTable(
  props: Omit<Parameters<typeof Table>[0], "children"> & {
    readonly rows: readonly (readonly ComponentChildren[])[];
    readonly rowHead?: number;
  },
): VNode {
  const cellOf = (content: ComponentChildren, at: number) =>
    at === props.rowHead ? (
      <th scope="row">{content}</th>
    ) : (
      <td class={Object(props.head[at]).props?.class}>{content}</td>
    );
  return (
    <Table {...props}>
      {props.rows.map((row, at) => (
        <tr key={at}>{row.map(cellOf)}</tr>
      ))}
    </Table>
  );
}

/** The heading of a column of numbers. */
export function numeric(title: string, note?: string): VNode {
  return (
    <th class="number">
      {title}
      {note && [<br />, <small>{note}</small>]}
    </th>
  );
}
