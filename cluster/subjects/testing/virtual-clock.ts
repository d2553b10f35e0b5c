export { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
