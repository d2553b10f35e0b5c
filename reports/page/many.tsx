import { render } from "preact";
import type { ManyData } from "../campaign/page-data.ts";
import { CampaignApp } from "./campaigns/campaign/campaign-app.tsx";
import { ComparePage } from "./campaigns/comparison.tsx";
import { keepPlace } from "./campaigns/hash-state.ts";
import { HomeApp } from "./campaigns/home/home.tsx";
import { inflate } from "./shared/inflate.ts";

// The entry point of the multi-run pages: a campaign, a store's home page, and a comparison of two runs.

async function show(root: Element): Promise<void> {
  const block = document.querySelector("#data")?.textContent ?? "";
  const { packed } = JSON.parse(block) as { packed: string };
  const data = JSON.parse(await inflate(packed)) as ManyData;
  root.replaceChildren();
  render(page(data), root);
  keepPlace();
  root.setAttribute("data-ready", "");
}

const root = document.querySelector("#page");
if (root !== null) void show(root);

function page(data: ManyData) {
  if (data.kind === "campaign") return <CampaignApp data={data} />;
  return data.kind === "home" ? <HomeApp data={data} /> : <ComparePage data={data} />;
}
