/** Where setup-envtest keeps its downloads, in the home folder. */
export const STORE =
  process.platform === "darwin"
    ? "Library/Application Support/io.kubebuilder.envtest"
    : ".local/share/kubebuilder-envtest";
export const PLATFORM = `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
