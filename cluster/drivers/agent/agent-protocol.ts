import type { Failure, Trap, TrapState } from "../../interfaces/calls.ts";
import type { Counters } from "../../interfaces/counters.ts";
import type { IoPoint, IoTrace } from "../../interfaces/file-operations.ts";
import type { LinkShape } from "../../interfaces/link-shape.ts";
import type { Aim, CallLog } from "../../interfaces/named-calls.ts";
import type { LookupFailure, LookupState } from "../../interfaces/names.ts";
import type { Address } from "../../interfaces/node-env.ts";
import type { Ledger } from "../../interfaces/stand-ins.ts";

// The agent is the program that injects and verifies faults in a node's network namespace, which is called a pod here. A beacon
// is a UDP datagram between agents that tests a link. A trap resets, drops or holds the calls between two services.

/** The calls that an agent passes to its call proxy, after `runProxy`. */
export type ProxyCalls = {
  openProxy(args: { readonly requiresTls: boolean }): Promise<void>;
  /** Redirects new connections to any port of these services, and to no others. */
  setCallees(args: { readonly byAddress: Readonly<Record<string, string>> }): Promise<void>;
  /** Resolves when the pod first connects to a callee. */
  firstCall(args: Readonly<Record<string, never>>): Promise<void>;
  /** Resolves when a connection has failed because of what the proxy did to its TLS. */
  tlsFailure(args: Readonly<Record<string, never>>): Promise<void>;
  takeLog(args: Readonly<Record<string, never>>): Promise<CallLog>;
  aim(args: { readonly aim: Aim; readonly isArmed: boolean }): Promise<void>;
};

export type ProxyCommand = { readonly kind: keyof ProxyCalls; readonly args: unknown };

/** Set for an agent whose process namespace has only its own node. Any other agent refuses to trace. */
export const ownProcessesVariable = "WHITEWATER_OWN_PROCESSES";

/** The agent's side of `IoControl`. */
export type IoCalls = {
  traceIo(args: { readonly data: string; readonly point: IoPoint | null }): Promise<void>;
  /** Returns early once the stall is complete. */
  awaitStall(args: { readonly withinMs: number }): Promise<Stall>;
  /** False, and kills nothing, unless the stall is complete. */
  killStalled(args: Readonly<Record<string, never>>): Promise<boolean>;
  untraceIo(args: Readonly<Record<string, never>>): Promise<void>;
  readIo(args: Readonly<Record<string, never>>): Promise<IoTrace>;
};

/** Whether a thread is held at the point of a trace, and has been for the point's whole `holdMs`. */
export type Stall = "none" | "begun" | "complete";

/** The calls that a pod's agent supports. */
export type AgentCalls = ProxyCalls &
  IoCalls & {
    /** Resolves once the agent is ready. Rejects if dropping or delaying packets is required but does not work. */
    hello(args: {
      readonly wantsFirewall: boolean;
      readonly wantsShaping: boolean;
      /** Whether the agent shares the node's process namespace in order to skew its clocks. */
      readonly turnsClocks: boolean;
      /** Whether the node may already have open connections. */
      readonly mayBeLate?: boolean;
    }): Promise<void>;
    /** Rejects all packets to addresses outside the subnet and to its gateway, except responses. It lasts as long as the pod. */
    isolate(args: {
      readonly subnet: string;
      readonly gateway: string;
      readonly resolvesAtGateway: boolean;
    }): Promise<void>;
    /** Adds permanent ARP entries. */
    pin(args: { readonly peers: readonly (readonly [ip: string, mac: string])[] }): Promise<void>;
    /** Drops all packets that come from these addresses; already blocked ones stay blocked. */
    block(args: { readonly sources: readonly string[] }): Promise<void>;
    unblock(args: { readonly sources: readonly string[] }): Promise<void>;
    /** Drops packets to these addresses as they leave, because the receiver may see them with the address of a Service. */
    mute(args: { readonly to: readonly string[]; readonly isSet: boolean }): Promise<void>;
    /** Drops the packets to and from one TCP port. */
    sever(args: Address & { readonly isSet: boolean }): Promise<void>;
    /** Opens a TCP connection. Resolves with what the server sent until it closed it, or with null if it could not be opened. */
    reach(args: Address & { readonly withinMs: number }): Promise<string | null>;
    failLookups(args: { readonly failure: LookupFailure | null }): Promise<void>;
    shortenTtls(args: Record<string, never>): Promise<void>;
    probeLookups(args: { readonly name: string }): Promise<LookupState>;
    /** Asks the pod's DNS server for the addresses of a name. */
    lookUp(args: { readonly name: string }): Promise<readonly string[]>;
    /** Forwards all packets for this pod to another address, except those for the agent. */
    forward(args: { readonly to: string }): Promise<void>;
    readInterface(args: Record<string, never>): Promise<Record<"name" | "address" | "mac", string>>;
    renameInterface(args: { readonly from: string; readonly to: string }): Promise<void>;
    /** Drops, delays or holds packets from these addresses. A null shape stops that. */
    shape(args: {
      readonly sources: readonly string[];
      readonly shape: LinkShape | null;
    }): Promise<void>;
    /** Delays all further packets from these addresses, in addition to any shape. */
    delay(args: { readonly sources: readonly string[]; readonly ms: number }): Promise<void>;
    /** Counts what `shape` did to packets from this address. */
    count(args: { readonly source: string }): Promise<Counters>;
    reset(args: { readonly sources: readonly string[] }): Promise<void>;
    /** Starts counting the messages on the connections that this pod opens to these addresses, or with `countsAll`, every packet from them except beacons. */
    watch(args: { readonly peers: readonly string[]; readonly countsAll?: boolean }): Promise<void>;
    /** Those counts, by address. */
    calls(args: Readonly<Record<string, never>>): Promise<Record<string, number>>;
    trap(args: TrapArgs & { readonly isSet: boolean }): Promise<void>;
    trapped(args: TrapArgs): Promise<TrapState>;
    /** Starts the call proxy from its bundled code. Resolves only if it exits, with a clause that says how. */
    runProxy(args: Readonly<Record<"code" | "caller" | "node", string>>): Promise<string>;
    /** What the stand-in of this pod has done. */
    ledger(args: Readonly<Record<string, never>>): Promise<Ledger>;
    /** Sends beacons to these addresses repeatedly for `forMs`. */
    beacon(args: {
      readonly nonce: string;
      readonly to: readonly string[];
      readonly forMs: number;
    }): Promise<void>;
    /** Which of these addresses sent a beacon. Resolves as soon as all have, or after `withinMs`. */
    hear(args: {
      readonly nonce: string;
      readonly from: readonly string[];
      readonly withinMs: number;
    }): Promise<readonly string[]>;
    /** Skews the wall clock of a node process that started at `startedAtMs` (null: now). */
    clock(args: {
      readonly offsetMs: number;
      readonly rate: number;
      readonly sinceMs: number | null;
      readonly startedAtMs: number | null;
    }): Promise<{ readonly sinceMs: number }>;
    /** Skews the wall clock of every program in the node's container, in any language. */
    turn(args: { readonly offsetMs: number; readonly rate: number }): Promise<void>;
    /** The wall clock of the node's first program, in milliseconds; null if no program is running. */
    wall(args: Readonly<Record<string, never>>): Promise<number | null>;
    /**
     * The end of a file, starting at a line boundary; empty for a missing file. It is gzipped and base64-encoded, because the
     * stream is slow and traces are repetitive.
     */
    read(args: { readonly file: string; readonly bytesMax: number }): Promise<string>;
    /** The monotonic clock that the pod's nodes read too, nanoseconds. */
    time(args: Readonly<Record<string, never>>): Promise<{ readonly monoNs: number }>;
    /** Keeps the agent running after its input closes, so that it holds the pod's network until the container is removed. */
    stay(args: Readonly<Record<string, never>>): Promise<void>;
  };

type TrapArgs = { readonly sources: readonly string[]; readonly trap: Trap | Failure };

type AgentKind = keyof AgentCalls;

export type AskAgent = <Kind extends AgentKind>(
  kind: Kind,
  args: Parameters<AgentCalls[Kind]>[0],
  withinMs?: number,
) => ReturnType<AgentCalls[Kind]>;

/** A call as it goes over the stream. */
export type AgentCommand = { readonly kind: AgentKind; readonly args: unknown };

/**
 * The node shares the namespace, so this is neither a store's default port nor an ephemeral port. Over UDP it receives
 * beacons. Over TCP it sends the boot's name on each connection.
 */
export const agentPort = 61_702;

/** Where the engine sends an isolated pod's lookups of outside names. */
export const outsideResolver = "127.0.0.153";
/** Opens on loopback once the call proxy redirects the calls of its pod. */
export const proxyReadyPort = 61_710;

/** The capabilities needed to trace other users' programs or skew their clocks: stopping them and writing to their memory. */
export const clockCapabilities = ["SYS_PTRACE", "DAC_OVERRIDE", "KILL"] as const;

/** The files in the volume that the holder and the node share. */
export const podFiles = {
  program: "/whitewater/program/node.cjs",
  clock: "/whitewater/control/clock",
  node: "/whitewater/node",
} as const;
