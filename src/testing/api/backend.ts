import type { Random } from "../../library/base/index.ts";
import type { RequestFaults } from "../faults/request-faults.ts";
import type { ContainerLogs } from "../storage/container-logs.ts";
import type { Storage } from "../storage/garbage-collector.ts";
import type { Replica } from "../watching/replica.ts";
import type { OpenWatches } from "../watching/watch-stream.ts";
import type { AccessRules } from "./access.ts";

/** The services that request handlers use. */
export interface Backend extends Storage {
  readonly random: Random;
  readonly access: AccessRules;
  readonly logs: ContainerLogs;
  readonly replicas: readonly Replica[];
  readonly watches: OpenWatches;
  readonly requestFaults: RequestFaults;
  /** User names by bearer token. */
  readonly users: ReadonlyMap<string, string>;
  /** Records an event that no timer or request announces. */
  readonly noteActivity: () => void;
}
