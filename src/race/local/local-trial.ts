import { type Json, seededRandom, systemClock } from "../../library/base/index.ts";
import { openEmbedded } from "../../testing/index.ts";
import { type RaceResult, runTrial, type TrialCluster, type TrialListener, type TrialSetup } from "../trial/index.ts";
import { prepareArtifacts, saveRun } from "./artifacts.ts";
import type { Binaries } from "./binaries.ts";
import { ControlPlane } from "./control-plane.ts";
import { embeddedTypeOf } from "./custom-types.ts";
import { ExistingCluster } from "./existing-cluster.ts";
import type { Installation } from "./install/installation.ts";
import { workloadAdvice } from "./install/workload.ts";
import { startInstalled } from "./install/start.ts";
import { hidingPodToken } from "./pod-token.ts";
import { startBehindProxy } from "./program.ts";
import { keepingSecrets } from "./secret-traffic.ts";
import type { SecretValues } from "./secret-values.ts";
import { ENVTEST_RANGE, serviceRangeFor } from "./service-range.ts";
import { ServiceRouter } from "./service-router.ts";
import { type EnvVars, withheldNote } from "./variables.ts";

/** Where the runs take place. */
export type TrialPlace =
  | { readonly kind: "embedded" }
  | { readonly kind: "control-plane"; readonly binaries: Binaries }
  | { readonly kind: "existing"; readonly context: string };

export interface LocalTrialOptions
  extends Omit<TrialListener, "onRun">, Omit<TrialSetup, "openCluster" | "startProgram" | "startScenario" | "clock"> {
  readonly program: readonly string[];
  /** The CustomResourceDefinitions to install. */
  readonly types: readonly Json[];
  readonly installation?: Installation | undefined;
  /** The user's script, as a command for `sh`. */
  readonly scenario: string | undefined;
  readonly place: TrialPlace;
  readonly variables: EnvVars;
  /** Gets the values of each Secret that the trial sees. The caller masks the result, errors and notes with it. */
  readonly secrets: SecretValues;
  /** The folder for the log and the writes of each run. */
  readonly artifacts?: string;
  readonly note: (message: string) => void;
}

/** Runs a trial of a program on this machine. Leaves no process and no file, also after an abort. */
export async function runLocalTrial(options: LocalTrialOptions): Promise<RaceResult> {
  const { program, scenario, types, place, variables, artifacts, secrets, signal } = options;
  hidingPodToken(variables); // refuses before anything starts
  await using router = options.installation?.workload && (await ServiceRouter.start());
  await using controlPlane =
    place.kind === "control-plane" ? controlPlaneFor(options, place.binaries, router) : undefined;
  if (artifacts !== undefined) prepareArtifacts(artifacts);
  await using existing =
    place.kind === "existing" ? await ExistingCluster.open(place.context, options.note) : undefined;
  const withheld = withheldNote(variables);
  if (withheld !== undefined) options.note(withheld);
  const random = seededRandom(1);
  const openCluster = (): Promise<TrialCluster> => {
    signal.throwIfAborted();
    return (
      (existing ?? controlPlane)?.openRun(types, signal) ?? openEmbedded(types.map(embeddedTypeOf), systemClock, random)
    );
  };
  const setup: TrialSetup = {
    ...options,
    openCluster,
    installed: options.installation?.objects,
    startProgram: options.installation
      ? startInstalled(options.installation, program, variables, options.note, router)
      : (access) => startBehindProxy(program, variables, access),
    startScenario:
      scenario === undefined ? undefined : (access) => startBehindProxy(["sh", "-c", scenario], variables, access),
    clock: systemClock,
  };
  const result = await runTrial(keepingSecrets(setup, secrets), {
    ...options,
    onRun(run, number, description) {
      if (artifacts !== undefined) saveRun(artifacts, run, number, description, secrets);
    },
  });
  return withPassedOver(result, options.installation);
}

/** Without the arguments of its container, a program may skip the code that has the race, so finding none proves nothing. */
function withPassedOver(result: RaceResult, installation: Installation | undefined): RaceResult {
  const advice = workloadAdvice(installation?.passedOver ?? []);
  if (advice === undefined || result.unfinished) return result;
  const problem = "the controller did not replace any container, although one in --install may belong to it";
  const reason = `${problem}: ${advice}, or leave those workloads out of --install if none is the controller`;
  return { ...result, unfinished: { reason, log: [] } };
}

function controlPlaneFor(
  { samples, installation, note }: LocalTrialOptions,
  binaries: Binaries,
  router: ServiceRouter | undefined,
): ControlPlane {
  const range = serviceRangeFor([...samples.map(({ objects }) => objects), installation?.objects]);
  if (range === ENVTEST_RANGE)
    note(`a file has a clusterIP in ${range}, so all Services get addresses there. They may exist in your network`);
  return new ControlPlane(binaries, range, router?.url);
}
