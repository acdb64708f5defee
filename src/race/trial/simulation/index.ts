// The kubelet and kube-controller-manager of a run, as far as an operator needs them, with one file per
// controller.
// Start with simulate.ts. test/real/node/simulation-contract.ts compares the results with those of a real node.
export { addNode, NODE_ADDRESS, NODE_NAME } from "./kubelet.ts";
export { addNamespaceDefaults, withNamespaceDefaults } from "./namespace-defaults.ts";
export { isFromSimulation } from "./pods.ts";
export { isNeverCompared, isSimulated, simulate } from "./simulate.ts";
