import type { Clock, Random } from "../../runtime/base/index.ts";
import type { RequestFaults } from "../faults/request-faults.ts";
import type { ObjectDeleter } from "../storage/object-deleter.ts";
import type { ObjectWriter } from "../storage/object-writer.ts";
import type { ResourceRegistry } from "../storage/served-resource.ts";
import type { Store } from "../storage/store.ts";
import type { WatchSetup, WatchStream } from "../watching/watch-stream.ts";
import type { AccessRules } from "./access.ts";

/** The services that request handlers use. */
export interface Backend {
  readonly clock: Clock;
  readonly random: Random;
  readonly store: Store;
  readonly resources: ResourceRegistry;
  readonly writer: ObjectWriter;
  readonly deleter: ObjectDeleter;
  readonly access: AccessRules;
  readonly faults: RequestFaults;
  /** User names by bearer token. */
  readonly users: ReadonlyMap<string, string>;
  /** Records an event that no timer or request announces. */
  noteActivity(): void;
  openWatch(setup: WatchSetup): WatchStream;
}
