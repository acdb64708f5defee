import type { Evidence } from "../library/base/index.ts";
import type { Resource } from "../library/kube/index.ts";
import type { Reports, AskClusterOptions, Feature, FeatureOptions, FilesOptions } from "../reports/index.ts";
import type { LogSource } from "../cluster/logs/index.ts";
import type { OwnerOptions } from "../cluster/objects/index.ts";
import type { ReportBase } from "../cluster/sources/index.ts";
import type { ClusterSettings, ScopeSettings, SidecarSettings } from "./flags/common.ts";
import type { FileSettings } from "./flags/files.ts";
import type { SelectorSettings, WatchSettings } from "./flags/selection.ts";
import type { Listing, ListingSettings, ListingView } from "./listing.ts";

export type QuestionSettings = ClusterSettings &
  ScopeSettings &
  SidecarSettings &
  SelectorSettings &
  ListingSettings &
  WatchSettings &
  FileSettings & { readonly exitCode: boolean };

/** What `jobs`, `cronjobs` or `controllers` asks of any source, and how it shows the report. */
export interface Question<A extends ReportBase> {
  readonly feature: Feature;
  /** The user may read a namespace if these can be listed. The command fails if they cannot, unless it `isPartial`. */
  readonly types: readonly Resource[];
  /** A report without some of the types is still useful. */
  readonly isPartial?: boolean;
  /** The user has named an object, so namespaces that they may not read are no gap once it's found. */
  readonly isAboutOneObject?: boolean;
  readonly options: Pick<FilesOptions, keyof FeatureOptions | keyof OwnerOptions | "profiles" | "limit" | "pod"> &
    Pick<AskClusterOptions, "lookups" | "inspect">;
  /** `namespaces` is empty if the source has no others than the selected ones. */
  ask(reports: Reports, namespaces: readonly string[]): A;
  /** `askCluster` asks the same question with the permissions of the user. */
  askSidecar(askCluster: () => Promise<A>): Promise<A>;
  /** Adds the logs of a cluster or a dump. Undefined if the files have none. */
  complete?(report: A, logs: LogSource | undefined): Promise<A>;
  /** Throws if the report makes the question pointless. */
  check?(report: A, namespaces: readonly string[]): void;
  /** Keeps the part that the user has named, and adds what that part lacks. `check` gets the whole report. */
  select?(report: A): A;
  listing(report: A, view: ListingView): Listing;
  /** What the selected report shows, and what it leaves open. */
  evidence(report: A): Evidence;
}
