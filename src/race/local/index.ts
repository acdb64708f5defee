// Runs `stalewatch race` on this machine. A trial (../trial) runs a controller, the program, several times, with and without
// delayed watches. Each run applies the user's manifests (the samples), and may run the user's script (the scenario). This folder provides
// the processes, their proxy to the API server, and a clean cluster for each run: the embedded (in-process) API server, a local etcd and
// kube-apiserver, or a namespace of an existing cluster. install/ applies the operator's own manifests (the installation, from --install),
// and runs the program in place of one of their containers (the workload). Start with local-trial.ts.
export { readInstallation } from "./install/installation.ts";
export { ASSET_VARIABLES, downloadedBinaries, namedBinaries } from "./binaries.ts";
export { runLocalTrial, type TrialPlace } from "./local-trial.ts";
export { readTraits } from "./program-files.ts";
export { KUBECONFIG_PLACEHOLDER } from "./program.ts";
export { SecretValues } from "./secret-values.ts";
export { readObjects, readTrialFiles } from "./manifests.ts";
export { prepareArtifacts, saveLog } from "./artifacts.ts";
export { programsStartedBy } from "./descendants.ts";
export { Scratch } from "./scratch.ts";
export { addSecretValues } from "./secret-traffic.ts";
export { Subprocess } from "./subprocess.ts";
export type { EnvVars } from "./variables.ts";
