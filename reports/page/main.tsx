import { render } from "preact";
import { setNotation } from "../wording/notation.ts";
import { App } from "./app.tsx";
import { readOperations, readView } from "./shared/page-data.ts";
import { followPrinting } from "./shared/print-mode.ts";

// Renders twice: first with the small data, which is enough for an anomaly, and then with the operations.

followPrinting();
const root = document.querySelector("#page");
if (root !== null) void show(root);

async function show(root: Element): Promise<void> {
  const first = readView();
  if (first.view.history !== undefined) setNotation(first.view.history);
  root.replaceChildren();
  render(<App data={first} />, root);
  try {
    render(<App data={await readOperations(first)} />, root);
    root.setAttribute("data-ready", "");
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const alert = document.createElement("p");
    alert.setAttribute("role", "alert");
    alert.textContent = `Cannot load the operations: ${reason}. Use a browser from 2023 or later.`;
    root.before(alert);
  }
}
