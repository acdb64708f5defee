// Chooses the cluster of a trial.
import { downloadedBinaries, namedBinaries, type TrialPlace } from "../../race/local/index.ts";
import { note, type Terminal } from "../terminal.ts";
import type { RaceSettings } from "./flags.ts";

/** Returns undefined unless setup-envtest has downloaded a control plane. */
export function downloadedPlace(reason: string, terminal: Terminal): TrialPlace | undefined {
  const binaries = downloadedBinaries(terminal.env);
  if (binaries) note(terminal, `${reason}, so using ${binaries["kube-apiserver"]} from setup-envtest`);
  return binaries && { kind: "control-plane", binaries };
}

export function placeOf({ context, installPaths }: RaceSettings, terminal: Terminal): TrialPlace {
  const binaries = namedBinaries(terminal.env);
  if (context !== undefined) return { kind: "existing", context };
  if (binaries) return { kind: "control-plane", binaries };
  const downloaded =
    installPaths.length > 0 &&
    downloadedPlace("the embedded API server would skip the roles and webhooks in --install", terminal);
  if (downloaded) return downloaded;
  const how = "export KUBEBUILDER_ASSETS=$(setup-envtest use -p path)";
  note(
    terminal,
    `using the embedded API server, which has few built-in types and does not apply CRD defaults. For a real one: ${how}`,
  );
  return { kind: "embedded" };
}
