import {
  addTo,
  type Counter,
  type Counters,
  type MutableCounters,
  noCounters,
} from "../../cluster/interfaces/counters.ts";
import type { DiskShape } from "../../cluster/interfaces/disks.ts";
import type { LinkShape } from "../../cluster/interfaces/link-shape.ts";
import { plainLink } from "../../cluster/interfaces/link-shape.ts";
import type { Clock, NodeName } from "../../cluster/interfaces/node-env.ts";

/** Counters for a cluster without real traffic. Each active shape counts ten events per millisecond. */
export type FakeCounters = {
  add(node: NodeName, counter: Counter): void;
  /** Call this before a shape changes. It counts the time that has passed under the old shapes. */
  settle(): void;
  of(node: NodeName): Counters;
};

type Shapes = {
  readonly disk: DiskShape | null;
  readonly shapes: readonly LinkShape[];
  readonly delaysRequests: boolean;
};

export function createFakeCounters(
  clock: Clock,
  shapesOf: (node: NodeName) => Shapes,
): FakeCounters {
  const counts = new Map<NodeName, MutableCounters>();
  let settledNs = clock.now();

  function countsOf(node: NodeName): MutableCounters {
    const count = counts.get(node) ?? { ...noCounters };
    counts.set(node, count);
    return count;
  }

  function settle(): void {
    const met = Math.floor((clock.now() - settledNs) / 1e5);
    if (met === 0) return;
    settledNs += met * 1e5;
    for (const [node, count] of counts) {
      const { disk, shapes, delaysRequests } = shapesOf(node);
      for (const shape of shapes) meetLink(count, shape, met);
      if (delaysRequests) {
        count.requestsRisked += met;
        count.requestsDelayed += met;
      }
      if (disk !== null) meetDisk(count, disk, met);
    }
  }

  return {
    settle,
    add: (node, counter) => {
      countsOf(node)[counter] += 1;
    },
    of(node) {
      countsOf(node);
      settle();
      return { ...countsOf(node) };
    },
  };
}

function meetLink(count: MutableCounters, shape: LinkShape, met: number): void {
  const { lossPermille, duplicatePermille, delayMaxMs, isClogged } = shape;
  if (lossPermille + duplicatePermille > 0) count.framesRisked += met;
  count.framesLost += Math.floor((met * lossPermille) / 1000);
  count.framesDuplicated += Math.floor((met * duplicatePermille) / 1000);
  if (delayMaxMs > 0) count.framesDelayed += met;
  if ((shape.repeatEveryMs ?? 0) > 0) count.framesRepeated += met;
  if (isClogged) count.framesClogged += met;
  for (const own of Object.keys(shape).filter((name) => !(name in plainLink))) {
    addTo(count, `${own}.met`, met);
    addTo(count, `${own}.hit`, met);
  }
}

function meetDisk(count: MutableCounters, disk: DiskShape, met: number): void {
  const share = (permille: number): number => Math.floor((met * permille) / 1000);
  count.recordsReadShaped += met;
  count.writesShaped += met;
  if (disk.slowMs > 0) count.writesSlowed += met;
  if (disk.isFull) count.writesRefusedFull += met;
  count.readErrors += share(disk.readErrorPermille);
  count.writeErrors += share(disk.writeErrorPermille);
  if (disk.flushErrorPermille > 0) count.flushesShaped += met;
  count.flushErrors += share(disk.flushErrorPermille);
  count.writesLost += share(disk.lostWritePermille);
  count.writesMisdirected += share(disk.misdirectedWritePermille);
  count.recordsRotten += share(disk.rotPermille);
}
