// Turns an error in a controller's log into the text and next steps of a finding. Refusals are described in refusal-text.ts.
//
// An error has an activity (what the controller was doing) and sometimes an obstacle (what stopped it). A failed watch
// with the `untrusted` obstacle becomes "it cannot list or watch its objects, because it does not trust the API
// server's certificate".
import type { ClientError } from "../../cluster/logs/index.ts";
import { restartStep, type AppsWorkload } from "../process/workloads.ts";
import type { CauseText } from "./cause-text.ts";
import { logStep, type ProgramPods } from "./pods.ts";

interface ObstacleAdvice {
  /** Continues the sentence about what fails. */
  readonly why: string;
  readonly step: string;
}

const TOKEN_STEP =
  "Check that its ServiceAccount exists, and that its client reloads the token. A new pod gets a new token.";

const OBSTACLES: Readonly<Record<NonNullable<ClientError["obstacle"]>, ObstacleAdvice>> = {
  unauthorized: { why: ", because the API server does not accept its token", step: TOKEN_STEP },
  overloaded: {
    why: ", because the API server returns 429",
    step: "Check the load on the API server, and the FlowSchema and priority level that apply to the controller's ServiceAccount.",
  },
  "invalid-status": {
    why: ", because the API server rejects its status as invalid",
    step: "Its CRD is probably older than the operator: apply the CRD from the same release.",
  },
  invalid: {
    why: ", because the API server rejects an object as invalid",
    step: "If the rejected field comes from the waiting object, fix that object. Otherwise a CRD may be outdated.",
  },
  undecodable: {
    why: ", because it cannot decode one of them",
    step: "Find the object with the value in the error, and correct it. Until then, a restart won't help.",
  },
  untrusted: {
    why: ", because it does not trust the API server's certificate",
    step: "Check the CA that its client uses, and any proxy in between.",
  },
  unreachable: {
    why: ", because it cannot reach the API server",
    step: "Check the address in the error, and the network policies in the controller's namespace.",
  },
  "not-found": {
    why: ", because the API server does not serve their type",
    step: "Install the CRD for the type in the error.",
  },
  unsynced: {
    why: ", so its cache never syncs",
    step: "Use kubectl to list the type in the error: a broken conversion webhook makes that fail, and a very large number of objects makes it slow.",
  },
};

const UNKNOWN: ObstacleAdvice = {
  why: "",
  step: "If the API server does not respond, check the network policies in the controller's namespace.",
};

/**
 * `steps` are reading the log, then restarting. Only a rejected token keeps the restart: a new pod gets a new token.
 */
function describeRequest(obstacle: ClientError["obstacle"], steps: CauseText["next"]): CauseText {
  if (obstacle === "unauthorized")
    return { cause: "unauthorized", text: "the API server does not accept its token", next: steps };
  const next = steps.slice(0, 1);
  if (obstacle === "overloaded")
    return { cause: "throttled", text: "the API server rejects its requests with 429", next };
  const { why } = obstacle ? OBSTACLES[obstacle] : UNKNOWN;
  if (obstacle === "invalid" || obstacle === "invalid-status")
    return { cause: "write-rejected", text: `it cannot write${why}`, next };
  return { cause: "api-errors", text: `its requests fail${why}`, next };
}

export function describeError(error: ClientError, workload: AppsWorkload, pods: ProgramPods): CauseText {
  const { activity, obstacle, trust } = error;
  const read = (text: string): CauseText["next"][number] => logStep(workload, pods, text);
  if (activity === "panic") {
    const step = "Read the panic, and the object that it names. Fix that object, or upgrade the operator.";
    return { cause: "panic", text: "its log shows a panic", next: [read(step)] };
  }
  if (activity === "throttled") {
    const raise = { text: "Raise its client's rate limit. The flags usually have qps and burst in their names." };
    const text = "its log says that its requests are throttled";
    return {
      cause: "throttled",
      text,
      next: [read("Check how long its requests are waiting, and which limit they are hitting."), raise],
    };
  }
  if (activity === "reconcile") {
    const text = "it has seen the change, but its log says that the reconcile fails";
    return { cause: "reconcile-errors", text, next: [read("Read that reconcile's error.")] };
  }
  if (activity === "other") return { text: "its log keeps repeating an error", next: [read("Read that error.")] };
  if (obstacle === "unauthorized" && trust === "claim") {
    const text = "its log says Unauthorized, which may come from the API server or from another service";
    return {
      cause: "unauthorized",
      text,
      next: [read(`Find out which one it comes from. If it is the API server: ${TOKEN_STEP}`)],
    };
  }
  const { why, step } = obstacle ? OBSTACLES[obstacle] : UNKNOWN;
  const when = trust === "final" ? "After the fix" : "If it does not recover after the fix";
  // If the program has exited, the kubelet already restarts it.
  const restart = pods.failure ? [] : [restartStep(workload, when)];
  const next = [read(`Find out why its requests fail. ${step}`), ...restart];
  if (activity === "request") return describeRequest(obstacle, next);
  if (activity === "lease") return { cause: "lease-failed", text: `it cannot get or renew its Lease${why}`, next };
  const text = trust === "final" ? "it has stopped watching its objects" : "it cannot list or watch its objects";
  return { cause: "watch-failed", text: `${text}${why}`, next };
}
