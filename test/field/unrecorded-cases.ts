/** A public report that no recording can show, because it is not about a finding. */
export type UnrecordedCase = { readonly id: string; readonly url: string; readonly problem: string } & (
  | { readonly related: RelatedTest }
  | { readonly why: string }
);

/** A test of the behavior that prevents or shows the problem. It does not reproduce the report. */
interface RelatedTest {
  readonly file: string;
  /** Part of the name of the test or of its group. */
  readonly name: string;
}

const kubernetes = (path: string): string => `https://github.com/kubernetes/kubernetes/${path}`;
const runtime = (path: string): string => `https://github.com/kubernetes-sigs/controller-runtime/${path}`;
const javascript = (path: string): string => `https://github.com/kubernetes-client/javascript/${path}`;

export const unrecordedCases: readonly UnrecordedCase[] = [
  {
    id: "old-deletion-replayed",
    url: "https://github.com/instaclustr/cassandra-operator/issues/402",
    problem:
      "After a restart, a stale API server replays an old deletion, and the controller deletes objects of the new owner.",
    why: "no test replays an old deletion to a controller",
  },
  {
    id: "volume-deleted-cassandra",
    url: "https://github.com/instaclustr/cassandra-operator/issues/407",
    problem: "After scaling, a controller with a stale list of pods deletes a volume in use.",
    why: "no test has a controller that deletes volumes",
  },
  {
    id: "volume-deleted-zookeeper",
    url: "https://github.com/pravega/zookeeper-operator/issues/312",
    problem: "An operator for ZooKeeper acts on a stale cache, and deletes a volume in use.",
    why: "no test has a controller that deletes volumes",
  },
  {
    id: "own-delete-unseen",
    url: "https://github.com/opensearch-project/opensearch-k8s-operator/issues/1471",
    problem: "A controller acts on a cache that does not yet show its own delete.",
    related: {
      file: "test/library/controller/consistency/unconfirmed-writes.test.ts",
      name: "holds the next reconcile for a quarter of a second",
    },
  },
  {
    id: "duplicate-children",
    url: "https://github.com/tektoncd/pipeline/issues/3557",
    problem: "A tenth of the runs have duplicate children.",
    related: {
      file: "test/library/controller/consistency/gate.test.ts",
      name: "creates exactly one, because it waits for its own writes",
    },
  },
  {
    id: "duplicate-pods",
    url: kubernetes("issues/120790"),
    problem: "A controller with a stale cache creates pods twice.",
    related: {
      file: "test/library/controller/consistency/gate.test.ts",
      name: "creates exactly one, because it waits for its own writes",
    },
  },
  {
    id: "skips-need-alert",
    url: kubernetes("pull/137210"),
    problem: "Reconciles with a stale cache are skipped and counted. An alert needs a rate and a duration.",
    related: { file: "test/alerting/rules/rules.test.ts", name: "the skips end after 5 minutes" },
  },
  {
    id: "skipped-write-not-retried",
    url: "https://github.com/ai-dynamo/grove/pull/747",
    problem: "A write is skipped because the cache is stale, and nothing reconciles the object again.",
    related: {
      file: "test/library/controller/consistency/gate.test.ts",
      name: "is checked again after LagRequeue, and enqueued by a bookmark",
    },
  },
  {
    id: "exporter-shards-stale",
    url: "https://github.com/kubernetes/kube-state-metrics/issues/2372",
    problem: "Some shards of an exporter are an hour behind.",
    why: "no test has an exporter with shards",
  },
  {
    id: "informer-stops-after-hour",
    url: javascript("issues/958"),
    problem: "An informer stops after an hour without an error.",
    related: {
      file: "test/library/cache/reflector.test.ts",
      name: "is restarted if bookmarks stop, after a read of the current version",
    },
  },
  {
    id: "informer-restarted-by-timer",
    url: javascript("issues/596"),
    problem: "An informer stops, and users restart it with a timer.",
    related: {
      file: "test/library/cache/reflector.test.ts",
      name: "resumes from the last version after a delay if it breaks, without a relist",
    },
  },
  {
    id: "watch-request-storm",
    url: javascript("issues/1933"),
    problem: "A client sends dozens of watch requests per second after a reconnect.",
    related: {
      file: "test/library/cache/reflector.test.ts",
      name: "is restarted with growing delays if it keeps ending early",
    },
  },
  {
    id: "informer-stops-after-outage",
    url: "https://github.com/kubernetes-client/java/issues/2330",
    problem: "An informer stops without an error after five minutes without a network.",
    related: {
      file: "test/library/cache/reflector.test.ts",
      name: "is restarted if bookmarks stop, after a read of the current version",
    },
  },
  {
    id: "proxy-drops-bookmark",
    url: "https://github.com/derailed/k9s/pull/4186",
    problem: "A proxy drops the bookmark that ends a streamed list, so the cache never syncs.",
    related: {
      file: "test/library/cache/reflector.test.ts",
      name: "stops waiting for an end bookmark that does not arrive",
    },
  },
  {
    id: "resync-delays-events",
    url: kubernetes("issues/68179"),
    problem: "Each resync of 10,000 objects delays events for minutes.",
    related: {
      file: "test/library/cache/resync.test.ts",
      name: "resyncs every object once per period, evenly spread, with one timer",
    },
  },
  {
    id: "first-list-delays-events",
    url: kubernetes("issues/24375"),
    problem: "A list of 10,000 objects takes 20 s, and users wait.",
    related: { file: "test/library/controller/queue/aging.test.ts", name: "is reconciled before them" },
  },
  {
    id: "low-priority-starves",
    url: runtime("issues/3496"),
    problem: "Low-priority objects of the initial list starve under load.",
    related: { file: "test/library/controller/queue/aging.test.ts", name: "105 %, are reconciled within a minute" },
  },
  {
    id: "lock-waiters-starve",
    url: "https://github.com/ironcore-dev/network-operator/pull/285",
    problem: "Objects that did not get a lock are requeued with the same priority and starve.",
    related: {
      file: "test/library/controller/queue/aging.test.ts",
      name: "no key waits forever: once aged, it leaves within ten steps for itself and for each older key",
    },
  },
  {
    id: "requeue-keeps-failures",
    url: runtime("issues/392"),
    problem: "A requeue does not reset the failure count, and the next failure waits 16 minutes.",
    related: { file: "test/library/controller/reconcile/runner.test.ts", name: "resets the number of failures" },
  },
  {
    id: "resync-burst",
    url: "https://github.com/rabbitmq/messaging-topology-operator/issues/864",
    problem: "A resync every ten hours causes an unexpected burst of reconciles.",
    related: {
      file: "test/library/cache/resync.test.ts",
      name: "resyncs every object once per period, evenly spread, with one timer",
    },
  },
  {
    id: "resync-without-jitter",
    url: "https://github.com/argoproj/argo-cd/issues/29767",
    problem: "Hundreds of clusters resync without jitter.",
    related: {
      file: "test/library/cache/resync.test.ts",
      name: "varies the length of each period by at most ten percent",
    },
  },
  {
    id: "one-worker-polls",
    url: "https://github.com/crossplane/upjet/issues/116",
    problem: "With one worker and a poll interval of a minute, new objects wait longer the more objects exist.",
    related: { file: "test/cli/commands/tune.test.ts", name: "one-worker-polls" },
  },
  {
    id: "client-rate-limit",
    url: "https://github.com/crossplane-contrib/provider-kubernetes/issues/32",
    problem: "A provider needs half an hour to reconcile 300 Crossplane claims.",
    related: { file: "test/cli/commands/tune.test.ts", name: "client-rate-limit" },
  },
  {
    id: "resync-never-finishes",
    url: "https://github.com/open-policy-agent/kube-mgmt/pull/45",
    problem: "The sync period is too short, so the controller never finishes a resync.",
    related: { file: "test/cli/commands/tune.test.ts", name: "resync-never-finishes" },
  },
  {
    id: "resync-constant-load",
    url: "https://github.com/kubernetes-sigs/cluster-api/issues/8052",
    problem: "600 clusters with a sync period of ten minutes cause a constant load.",
    related: { file: "test/cli/commands/tune.test.ts", name: "resync-constant-load" },
  },
  {
    id: "reconcile-hangs",
    url: "https://github.com/fluxcd/kustomize-controller/issues/1624",
    problem: "A reconcile hangs. Nothing makes progress, and nothing fails.",
    related: { file: "test/alerting/rules/rules.test.ts", name: "StalewatchControllerStopped" },
  },
  {
    id: "slow-reconciles-poll",
    url: "https://github.com/crossplane-contrib/provider-terraform/issues/73",
    problem: "With one worker, ten seconds per object and a poll interval of a minute, 20 objects are too many.",
    related: { file: "test/cli/commands/tune.test.ts", name: "slow-reconciles-poll" },
  },
  {
    id: "election-skipped",
    url: "https://github.com/cilium/cilium/issues/17870",
    problem: "Leader election is skipped if discovery fails, and all replicas are active.",
    why: "there is no Lease, and caches do not keep `managedFields`",
  },
  {
    id: "leader-acts-before-sync",
    url: "https://github.com/cilium/cilium/issues/21482",
    problem: "A new leader acts before its cache has synced.",
    related: {
      file: "test/library/controller/election/new-leader.test.ts",
      name: "does not repeat the writes of the previous leader",
    },
  },
  {
    id: "clock-change-two-leaders",
    url: kubernetes("issues/125761"),
    problem: "A clock changes, and two replicas lead for two seconds.",
    related: {
      file: "test/library/controller/election/leader-elector.test.ts",
      name: "back by one hour does not extend the leadership",
    },
  },
  {
    id: "expired-lease-not-acquired",
    url: "https://github.com/kubernetes-client/csharp/issues/1599",
    problem: "An expired lease is not acquired immediately.",
    related: {
      file: "test/library/controller/election/leader-elector.test.ts",
      name: "is replaced after its lease has expired, at most 24 s after the last renewal",
    },
  },
  {
    id: "route-mutes-alerts",
    url: "https://github.com/mitodl/ol-infrastructure/pull/5457",
    problem: "An Alertmanager route that mutes `Kube.*` also mutes the project's own alerts.",
    related: { file: "test/field/alert-delivery.test.ts", name: "Alertmanager routes" },
  },
  {
    id: "rule-on-removed-metric",
    url: "https://github.com/Smana/cloud-native-ref/issues/1733",
    problem: "An alert rule on a removed metric never fires.",
    related: {
      file: "test/alerting/queries.test.ts",
      name: "only use exported metrics and labels, also in their templates",
    },
  },
  {
    id: "rule-labels-do-not-match",
    url: "https://github.com/prometheus-operator/prometheus-operator/issues/3767",
    problem: "The Prometheus Operator ignores a PrometheusRule because its labels do not match.",
    related: {
      file: "test/field/alert-delivery.test.ts",
      name: "needs the labels of other ruleSelectors, as docs/deploy.md explains",
    },
  },
];
