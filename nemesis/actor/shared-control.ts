import {
  type Control,
  type Done,
  linkKey,
  type MessageLoss,
} from "../../cluster/interfaces/control.ts";
import type { LinkShape } from "../../cluster/interfaces/link-shape.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { NodeSetting } from "../../cluster/interfaces/node-settings.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";

/**
 * Lets several fault instances share one driver. Healing one instance keeps whatever another still holds. Holders are stored
 * by instance instead of counted, so healing twice is harmless.
 *
 * Calls for the same node, and all calls for links, reach the driver in sequence. A late `join` therefore never undoes a `cut`
 * that was requested after it.
 */
export type SharedControl = {
  /** The driver for one instance. Every change made through it is held under this id. */
  forInstance(id: string): Control;
};

type Call = (next: Done) => void;
type Turns = (target: string, done: Done, call: Call) => void;
type Setting = NodeSetting<unknown, unknown>;
type OnStart = (node: NodeName, id: string) => void;

/** Calls `onStart` when the start of a node reaches the driver. */
export function createSharedControl(control: Control, onStart?: OnStart): SharedControl {
  const inTurn = createTurns();
  const shares = [shareNodes, shareLinks, shareSettings, shareEngine, sharePods].map((share) =>
    share(control, inTurn, onStart),
  );
  return {
    forInstance: (id) => Object.assign({ ...control }, ...shares.map((share) => share(id))),
  };
}

/** The calls that are coordinated for one instance. All other calls go straight to the driver. */
type Share = (id: string) => Partial<Control>;

/**
 * A node restarts or resumes when the last instance that stopped it releases it. Only one instance at a time controls a node's
 * clock or disk. The highest message loss rate applies.
 */
function shareNodes(control: Control, inTurn: Turns, onStart?: OnStart): Share {
  const [down, paused, owned] = [new Claims(), new Claims(), new Claims()];
  const losses = new Claims<MessageLoss>();
  /** A heal repeats its start until the node is ready, and only the first request is news. */
  const started = new Set<NodeName>();
  const { damageFiles } = control;
  return (id) => {
    const stop = (claims: Claims, node: NodeName, done: Done, call: Call): void =>
      inTurn(node, done, (next) => {
        claims.want(node, id, true);
        if (claims === down) started.delete(node);
        call(next);
      });
    const release = (claims: Claims, node: NodeName, done: Done, call: Call): void =>
      inTurn(node, done, (next) => (claims.release(node, id) ? call(next) : next(null)));
    return {
      kill: (node, done) => stop(down, node, done, (next) => control.kill(node, next)),
      terminate: (node, done) => stop(down, node, done, (next) => control.terminate(node, next)),
      losePower: (node, survives, done) =>
        stop(down, node, done, (next) => control.losePower(node, survives, next)),
      crashAt: (node, point, done) =>
        inTurn(node, done, (next) => {
          // An armed crash point already holds the node down, so another fault that stopped the node must not restart it.
          if (point !== null) down.want(node, id, true);
          if (point !== null) started.delete(node);
          control.crashAt(node, point, next);
        }),
      wipe: (node, done) => inTurn(node, done, (next) => control.wipe(node, next)),
      ...(damageFiles !== undefined && {
        damageFiles: (node, damage, done) =>
          inTurn(node, done, (next) => damageFiles(node, damage, next)),
      }),
      start: (node, done) =>
        release(down, node, done, (next) => {
          if (!started.has(node)) onStart?.(node, id);
          started.add(node);
          control.start(node, next);
        }),
      pause: (node, done) => stop(paused, node, done, (next) => control.pause(node, next)),
      resume: (node, done) => release(paused, node, done, (next) => control.resume(node, next)),
      setClock: (node, setting, done) => {
        const isTrue = setting.offsetMs === 0 && setting.rate === 1;
        const call: Call = (next) => control.setClock(node, setting, next);
        inTurn(node, done, exclusive(owned, id, `clock of ${node}`, isTrue, call));
      },
      setDisk: (node, shape, done) => {
        const call: Call = (next) => control.setDisk(node, shape, next);
        inTurn(node, done, exclusive(owned, id, `disk of ${node}`, shape === null, call));
      },
      loseMessages: (node, loss, done) =>
        inTurn(node, done, (next) => {
          const isNone = loss.requestsPermille === 0 && loss.repliesPermille === 0;
          losses.want(node, id, isNone ? null : loss);
          control.loseMessages(node, heaviest(losses.of(node)) ?? loss, next);
        }),
    };
  };
}

/** Wraps a call that changes something which only one instance may control. The heal of another instance does nothing. */
function exclusive(claims: Claims, id: string, what: string, isHeal: boolean, call: Call): Call {
  return (next) => {
    const holder = [...claims.of(what).keys()].find((one) => one !== id);
    if (holder !== undefined)
      return next(isHeal ? null : new Error(`${holder} already controls the ${what}`));
    claims.want(what, id, isHeal ? null : true);
    call(next);
  };
}

/** Only one instance at a time controls each setting of a node. */
function shareSettings({ settings = {} }: Control, inTurn: Turns): Share {
  const claims = new Claims();
  const share = (id: string, name: string, setting: Setting): Setting => ({
    probe: setting.probe,
    set(node, value, done) {
      const call: Call = (next) => setting.set(node, value, next);
      const what = `${name} setting of ${node}`;
      const turn = setting.isOnNetwork ? what : node;
      inTurn(turn, done, exclusive(claims, id, what, value === null, call));
    },
  });
  const all = Object.entries<Setting>(settings);
  return (id) => ({
    settings: Object.fromEntries(all.map(([name, setting]) => [name, share(id, name, setting)])),
  });
}

/** Only one instance at a time controls one side of an edge. A version changes in turn with the node's kills and starts. */
function shareEngine({ versions, calls }: Control, inTurn: Turns): Share {
  const traps = new Claims();
  return (id) => ({
    ...(calls !== undefined && {
      calls: {
        ...calls,
        setTrap: (links, trap, isSet, done) => {
          const call: Call = (next) => calls.setTrap(links, trap, isSet, next);
          const side = `${links.map(linkKey).join(", ")} (${trap.side})`;
          inTurn(side, done, exclusive(traps, id, `calls of ${side}`, !isSet, call));
        },
      },
    }),
    ...(versions !== undefined && {
      versions: {
        ...versions,
        select: (node, version, done) =>
          inTurn(node, done, (next) => versions.select(node, version, next)),
      },
    }),
  });
}

/** A pod reaches the API server again when its last holder releases it. */
function sharePods({ pods }: Control, inTurn: Turns): Share {
  if (pods === undefined) return () => ({});
  const [{ api }, cuts] = [pods, new Claims()];
  return (id) => ({
    pods: {
      delayMaxMs: pods.delayMaxMs,
      describe: (node) => pods.describe(node),
      remove(node, how, done) {
        let refusal: string | null = null;
        const call: Call = (next) =>
          pods.remove(node, how, (error, reason) => {
            refusal = reason;
            next(error);
          });
        inTurn(node, (error) => done(error, refusal), call);
      },
      ...(api && {
        api: {
          probe: (node, done) => api.probe(node, done),
          setCut: (node, isCut, done) =>
            inTurn(`${node}>api`, done, (next) => {
              cuts.want(node, id, isCut || null);
              api.setCut(node, cuts.of(node).size > 0, next);
            }),
        },
      }),
    },
  });
}

/** A link is restored when its last holder releases it. With several shapes, the highest value of each field applies. */
function shareLinks(control: Control, inTurn: Turns): Share {
  const cuts = new Claims();
  const shapes = new Claims<LinkShape>();
  return (id) => ({
    cut: (links, done) =>
      inTurn("links", done, (next) => {
        for (const link of links) cuts.want(linkKey(link), id, true);
        control.cut(links, next);
      }),
    join: (links, done) =>
      inTurn("links", done, (next) => {
        const free = links.filter((link) => cuts.release(linkKey(link), id));
        if (free.length > 0) control.join(free, next);
        else next(null);
      }),
    shapeLinks: (links, shape, done) =>
      inTurn("links", done, (next) => {
        // Group the links by shape. The links that only one instance shapes all share the same object.
        for (const link of links) shapes.want(linkKey(link), id, shape);
        const alike = Map.groupBy(links, (link) => heaviest(shapes.of(linkKey(link))));
        forEach([...alike], ([merged, some], on) => control.shapeLinks(some, merged, on), next);
      }),
    resetLinks: (links, done) => inTurn("links", done, (next) => control.resetLinks(links, next)),
  });
}

/** Merges wishes by taking the highest value of each field, not the sum. Null if there are no wishes. */
function heaviest<Wish extends object>(wishes: ReadonlyMap<string, Wish>): Wish | null {
  const [first, ...others] = wishes.values();
  return first === undefined ? null : others.reduce(heavier, first);
}

function heavier<Wish extends object>(one: Wish, other: Wish): Wish {
  const merged = { ...other, ...one };
  for (const field in one) if (other[field] > one[field]) merged[field] = other[field];
  return merged;
}

/** Runs the calls for one key (a node, or "links") in sequence, waiting for each to finish. */
function createTurns(): Turns {
  const waiting = new Map<string, (() => void)[]>();
  return (target, done, call) => {
    const run = (): void =>
      call((error) => {
        done(error);
        const next = waiting.get(target)?.shift();
        if (next === undefined) waiting.delete(target);
        else next();
      });
    const queue = waiting.get(target);
    if (queue !== undefined) {
      queue.push(run);
      return;
    }
    waiting.set(target, []);
    run();
  };
}

/**
 * Tracks which fault instances hold a resource (a node or a link) and the setting that each one wants. Claims are stored by
 * instance id instead of counted, so claiming and releasing are idempotent.
 */
class Claims<Wish = true> {
  readonly #wishesByThing = new Map<string, Map<string, Wish>>();

  /** The current wishes for this resource, by holder. */
  of(thing: string): Map<string, Wish> {
    const wishes = this.#wishesByThing.get(thing) ?? new Map<string, Wish>();
    this.#wishesByThing.set(thing, wishes);
    return wishes;
  }

  /** A null wish releases the claim. */
  want(thing: string, id: string, wish: Wish | null): void {
    if (wish === null) this.of(thing).delete(id);
    else this.of(thing).set(id, wish);
  }

  /** Releases the claim. Returns true if no other holder remains. */
  release(thing: string, id: string): boolean {
    this.want(thing, id, null);
    return this.of(thing).size === 0;
  }
}
