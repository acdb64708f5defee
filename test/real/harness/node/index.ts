// A cluster with one real node, for the suites in test/real/node and test/long/node. Start with real-node.ts.
export { ARCHITECTURE, crane, pushImage, pushStalewatch } from "./images.ts";
export { BUSYBOX, NODE_ADDRESS, NODE_NAME, REGISTRIES } from "./network.ts";
export { NodeAccess, type NodeAddress } from "./node-access.ts";
export { RealNode } from "./real-node.ts";
export { useNode } from "./use-node.ts";
