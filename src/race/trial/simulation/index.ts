// simulation/: the kubelet and kube-controller-manager of a run, with one file per controller. Start with simulate.ts.
export { addNode, mayEnd, NODE_NAME } from "./kubelet.ts";
export { isSimulated, simulate } from "./simulate.ts";
export { isFromSimulation } from "./workload-pods.ts";
