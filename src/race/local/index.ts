// local/: a trial of a program on this machine: its process, its proxy, and the cluster of each run.
// Start with local-trial.ts.
export { readInstallation } from "./install/installation.ts";
export { ASSET_VARIABLES, downloadedBinaries, namedBinaries } from "./binaries.ts";
export { runLocalTrial, type TrialPlace } from "./local-trial.ts";
export { readTraits } from "./program-files.ts";
export { KUBECONFIG_PLACEHOLDER } from "./program.ts";
export { readObjects, readTrialFiles } from "./manifests.ts";
