// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
import type { BugRepro, Call, HarnessClient, ReproHarness } from "../../../interfaces/bug-repro.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";

/** `client` has appended a record to `k`, and has cached the location of its chunk. */
type Cast = {
  readonly client: HarnessClient;
  readonly primary: NodeName;
  readonly secondary: NodeName;
};

const ask = (stage: ReproHarness, f: string, value?: unknown, key?: string): Call =>
  stage.client(stage.nodes, 6000).begin(f, value, key);

/** Returns the primary and one secondary of the first chunk of `k`. */
function replicasAfter(stage: ReproHarness, append: Call): Omit<Cast, "client"> {
  stage.ok(append);
  const read = ask(stage, "read");
  stage.ok(read);
  const primary = append.completion?.node ?? "";
  const regions = (read.completion?.value ?? []) as readonly { readonly replica: NodeName }[];
  return { primary, secondary: regions.find(({ replica }) => replica !== primary)?.replica ?? "" };
}

/** Builds a repro that ends with a client reading all replicas. */
function repro(
  script: (stage: ReproHarness, cast: Cast) => void,
  shows: BugRepro["shows"] = "anomaly",
): BugRepro {
  return {
    shows,
    nodes: 5,
    model: "records",
    script(stage) {
      stage.leader();
      stage.run(2000);
      const client = stage.client(stage.nodes, 6000);
      script(stage, { client, ...replicasAfter(stage, client.begin("append", "<first>")) });
      stage.settle(ask(stage, "read"));
    },
  };
}

/** Holds back the next mutation that a primary sends to one secondary. */
function holdMutation(stage: ReproHarness): () => void {
  let count = 0;
  return stage.hold(({ type }) => type === "mutate" && count++ === 0);
}

const loseMutation = repro((stage, { client }) => {
  holdMutation(stage);
  stage.ok(client.begin("append", "<second>"));
});

function flipBit(stage: ReproHarness, node: NodeName): void {
  const answer = stage.order(node, "/orders/flip-bit", null);
  stage.must(() => answer.status === 200, "a bit is flipped");
}

/** The master loses contact with the primary. After a new primary accepts a record, the client reads from the old one. */
const outliveLease = (offsetMs: number): BugRepro =>
  repro((stage, { client, primary }) => {
    stage.split(stage.others(primary));
    stage.clock(primary, { offsetMs, rate: 1 });
    const appends: Call[] = [];
    const isTaken = (): boolean => appends.some(({ completion }) => completion?.type === "ok");
    stage.run(600);
    while (appends.length < 100 && !stage.until(isTaken, 30))
      appends.push(ask(stage, "append", `<${appends.length}>`));
    stage.settle(client.begin("read-tail"));
  });

/** The scripts that expose each bug to a client, by bug ID. */
export const repros: Readonly<Record<string, BugRepro>> = {
  G1: loseMutation,
  G2: outliveLease(0),
  G3: repro((stage, { client, secondary }) => {
    stage.kill(secondary);
    const later = replicasAfter(stage, client.begin("append", "<second>"));
    stage.start(secondary);
    stage.kill(later.primary, later.secondary);
    stage.run(5000);
  }),
  G4: repro((stage, { client }) => {
    for (let count = 10; count < 30; count++)
      stage.ok(client.begin("append", `<record no ${count}>`));
  }),
  G5: repro((stage, { secondary }) => flipBit(stage, secondary)),
  G6: repro((stage, { client, secondary }) => {
    flipBit(stage, secondary);
    stage.ok(client.begin("append", "<second>"));
  }),
  G7: repro((stage, { client, secondary }) => {
    stage.disk(secondary, { slowMs: 100 });
    stage.ok(client.begin("append", "<second>"));
    stage.losePower("none", secondary);
    stage.disk(secondary, null);
    stage.start(secondary);
    stage.run(100);
  }),
  G8: repro((stage) => {
    const write = (value: string): Call => ask(stage, "write", { offset: 0, value }, "blocks");
    stage.ok(write("aaaa"));
    const release = holdMutation(stage);
    const overtaken = write("bbbb");
    stage.run(40);
    stage.ok(write("cccc"));
    release();
    stage.settle(overtaken);
    stage.ok(ask(stage, "read", undefined, "blocks"));
  }),
  G9: repro((stage, { client }) => {
    stage.split(stage.others(stage.leader()));
    stage.settle(client.begin("create", undefined, "name"));
    stage.run(3000);
    stage.ok(ask(stage, "stat", undefined, "name"));
  }),
  G10: outliveLease(0),
  G11: loseMutation,
  G12: outliveLease(-60_000),
  G13: repro((stage, { client, secondary }) => {
    flipBit(stage, secondary);
    const append = client.begin("append", "<second>");
    stage.settle(append);
    stage.demand(append.completion?.type === "ok", "the chunk rejects all appends");
  }, "liveness"),
};
