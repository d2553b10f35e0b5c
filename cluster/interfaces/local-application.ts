import type { RequestListener } from "node:http";
import type { ContainerPlan, LocalProgram } from "./container.ts";
import type { Address, NodeName } from "./node-env.ts";
import type { Ledger } from "./stand-ins.ts";

/** A store that runs before and after the run. `place` is its location in the system file. */
type ExistingStore = Address & { readonly place: string };

/** Where one process listens, and where it reaches each service. All addresses are on 127.0.0.1. */
export type LocalPorts = {
  readonly port: number;
  readonly ports: Readonly<Record<string, number>>;
};

/** An address that an application may take from the shell or from a `.env` file. */
export type InheritedAddress = {
  /** Has the variable and its source, and no secret. */
  readonly text: string;
  /** Its server, if it names a database that the system file does not. */
  readonly otherDatabase: Address | null;
};

/** A stand-in (a fake outside service) that Whitewater's own process serves. Its ledger counts the effects of its requests. */
type LocalStandIn = { readonly serve: RequestListener; ledger(): Ledger };

/** An application whose own services are processes on this machine. Each service has one node, with the same name. */
export type LocalApplication = {
  readonly kind: "local";
  readonly processes: Readonly<
    Record<NodeName, { readonly script: (ports: LocalPorts) => string; readonly port?: number }>
  >;
  readonly entry: NodeName;
  /** The variables that the file adds to the environment of its processes and commands. */
  readonly env: (ports: LocalPorts) => LocalProgram["env"];
  readonly inheritedAddresses: () => readonly InheritedAddress[];
  /** By path: the text that an isolated application sees in place of a file. */
  readonly editedFiles: () => Readonly<Record<string, string>>;
  /** Whether the application may reach servers outside the test. */
  readonly hasOpenNetwork: boolean;
  readonly folder: string;
  /** The services whose addresses the templates use. */
  readonly callees: readonly string[];
  /** Commands that run on this machine before the processes start. */
  readonly setup: readonly {
    readonly place: string;
    readonly script: (ports: LocalPorts) => string;
  }[];
  readonly stores: Readonly<Record<NodeName, ExistingStore>>;
  /** The stores that Whitewater starts, and the services that they need. Null without Compose. */
  readonly containers: ContainerPlan | null;
  readonly standIns: Readonly<Record<NodeName, (log: (line: string) => void) => LocalStandIn>>;
};
