import { StalewatchError } from "../../library/base/index.ts";
import { Availability, type Cluster } from "../../library/kube/index.ts";

export function apiTimeout({ server, transport }: Pick<Cluster, "server" | "transport">): StalewatchError {
  if (!Availability.of(transport).hasResponded) {
    const remedy = "check it and the network, or increase --request-timeout";
    return new StalewatchError("EVALUATION_TIMEOUT", `the API server ${server} did not respond in time`, remedy);
  }
  const remedy = "increase --request-timeout, or select fewer objects with --namespace";
  return new StalewatchError("EVALUATION_TIMEOUT", `evaluation of ${server} timed out`, remedy);
}
