/** A public report that no recording can show, because it is not about a finding. Other tests cover it. */
export interface UnrecordedCase {
  readonly id: string;
  readonly url: string;
  readonly problem: string;
  /** Undefined if no test covers the report. */
  readonly testedBy?: string;
  /** Why no test covers it. */
  readonly why?: string;
}

const kubernetes = (path: string): string => `https://github.com/kubernetes/kubernetes/${path}`;
const runtime = (path: string): string => `https://github.com/kubernetes-sigs/controller-runtime/${path}`;
const javascript = (path: string): string => `https://github.com/kubernetes-client/javascript/${path}`;

export const unrecordedCases: readonly UnrecordedCase[] = [
  {
    id: "B01",
    url: "https://github.com/instaclustr/cassandra-operator/issues/402",
    problem:
      "After a restart, a stale API server replays an old deletion, and the controller deletes objects of the new owner.",
    testedBy: "test/cache/informer.test.ts",
  },
  {
    id: "B02",
    url: "https://github.com/instaclustr/cassandra-operator/issues/407",
    problem: "After scaling, a controller with a stale list of pods deletes a volume in use.",
    testedBy: "test/lag/cache-lag.test.ts",
  },
  {
    id: "B04",
    url: "https://github.com/pravega/zookeeper-operator/issues/312",
    problem: "Another operator also deletes a volume in use.",
    testedBy: "test/lag/cache-lag.test.ts",
  },
  {
    id: "B06",
    url: "https://github.com/opensearch-project/opensearch-k8s-operator/issues/1471",
    problem: "A controller acts on a cache that does not yet show its own delete.",
    testedBy: "test/controller/unconfirmed-writes.test.ts",
  },
  {
    id: "B07",
    url: "https://github.com/tektoncd/pipeline/issues/3557",
    problem: "A tenth of the runs have duplicate children.",
    testedBy: "test/controller/read-your-writes.test.ts",
  },
  {
    id: "B09",
    url: kubernetes("issues/120790"),
    problem: "A controller with a stale cache creates pods twice.",
    testedBy: "test/controller/read-your-writes.test.ts",
  },
  {
    id: "B10",
    url: kubernetes("pull/137210"),
    problem: "Reconciles with a stale cache are skipped and counted. An alert needs a rate and a duration.",
    testedBy: "test/mixin/cases/controllers.ts",
  },
  {
    id: "B12",
    url: "https://github.com/ai-dynamo/grove/pull/747",
    problem: "A write is skipped because the cache is stale, and nothing reconciles the object again.",
    testedBy: "test/controller/read-your-writes.test.ts",
  },
  {
    id: "B14",
    url: "https://github.com/kubernetes/kube-state-metrics/issues/2372",
    problem: "Some shards of an exporter are an hour behind.",
    testedBy: "test/lag/cache-lag.test.ts",
  },
  {
    id: "B18",
    url: javascript("issues/958"),
    problem: "An informer stops after an hour without an error.",
    testedBy: "test/lag/local-caches.test.ts",
  },
  {
    id: "B19",
    url: javascript("issues/596"),
    problem: "An informer stops, and users restart it with a timer.",
    testedBy: "test/lag/local-caches.test.ts",
  },
  {
    id: "B22",
    url: javascript("issues/1933"),
    problem: "A client sends dozens of watch requests per second after a reconnect.",
    testedBy: "test/cache/reflector.test.ts",
  },
  {
    id: "B24",
    url: "https://github.com/kubernetes-client/java/issues/2330",
    problem: "An informer stops without an error after five minutes without a network.",
    testedBy: "test/lag/local-caches.test.ts",
  },
  {
    id: "B26",
    url: "https://github.com/derailed/k9s/pull/4186",
    problem: "A proxy drops the bookmark that ends a streamed list, so the cache never syncs.",
    testedBy: "test/cache/reflector.test.ts",
  },
  {
    id: "C01",
    url: kubernetes("issues/68179"),
    problem: "Each resync of 10,000 objects delays events for minutes.",
    testedBy: "test/cache/resync.test.ts",
  },
  {
    id: "C02",
    url: kubernetes("issues/24375"),
    problem: "A list of 10,000 objects takes 20 s, and users wait.",
    testedBy: "test/controller/aging.test.ts",
  },
  {
    id: "C04",
    url: runtime("issues/3496"),
    problem: "Low-priority objects of the initial list starve under load.",
    testedBy: "test/controller/aging.test.ts",
  },
  {
    id: "C06",
    url: "https://github.com/ironcore-dev/network-operator/pull/285",
    problem: "Objects that did not get a lock are requeued with the same priority and starve.",
    testedBy: "test/controller/aging.test.ts",
  },
  {
    id: "C07",
    url: runtime("issues/392"),
    problem: "A requeue does not reset the failure count, and the next failure waits 16 minutes.",
    testedBy: "test/controller/reconcile.test.ts",
  },
  {
    id: "C09",
    url: "https://github.com/rabbitmq/messaging-topology-operator/issues/864",
    problem: "A resync every ten hours causes an unexpected burst of reconciles.",
    testedBy: "test/cache/resync.test.ts",
  },
  {
    id: "C10",
    url: "https://github.com/argoproj/argo-cd/issues/29767",
    problem: "Hundreds of clusters resync without jitter.",
    testedBy: "test/cache/resync.test.ts",
  },
  {
    id: "C12",
    url: "https://github.com/crossplane/upjet/issues/116",
    problem: "With one worker and a poll interval of a minute, new objects wait longer the more objects exist.",
    testedBy: "test/tuning/tune.test.ts",
  },
  {
    id: "C13",
    url: "https://github.com/crossplane-contrib/provider-kubernetes/issues/32",
    problem: "300 claims take half an hour.",
    testedBy: "test/tuning/tune.test.ts",
  },
  {
    id: "C15",
    url: "https://github.com/open-policy-agent/kube-mgmt/pull/45",
    problem: "The sync period is too short, so the controller never finishes a resync.",
    testedBy: "test/tuning/tune.test.ts",
  },
  {
    id: "C16",
    url: "https://github.com/kubernetes-sigs/cluster-api/issues/8052",
    problem: "600 clusters with a sync period of ten minutes cause a constant load.",
    testedBy: "test/tuning/tune.test.ts",
  },
  {
    id: "C18",
    url: "https://github.com/fluxcd/kustomize-controller/issues/1624",
    problem: "A reconcile hangs. Nothing makes progress, and nothing fails.",
    testedBy: "test/mixin/cases/controllers.ts",
  },
  {
    id: "C19",
    url: "https://github.com/crossplane-contrib/provider-terraform/issues/73",
    problem: "With one worker, ten seconds per object and a poll interval of a minute, 20 objects are too many.",
    testedBy: "test/tuning/tune.test.ts",
  },
  {
    id: "D03",
    url: "https://github.com/cilium/cilium/issues/17870",
    problem: "Leader election is skipped if discovery fails, and all replicas are active.",
    why: "there is no Lease, and caches do not keep `managedFields`",
  },
  {
    id: "D04",
    url: "https://github.com/cilium/cilium/issues/21482",
    problem: "A new leader acts before its cache has synced.",
    testedBy: "test/controller/new-leader.test.ts",
  },
  {
    id: "D11",
    url: kubernetes("issues/125761"),
    problem: "A clock changes, and two replicas lead for two seconds.",
    testedBy: "test/controller/leader-elector.test.ts",
  },
  {
    id: "D13",
    url: "https://github.com/kubernetes-client/csharp/issues/1599",
    problem: "An expired lease is not acquired immediately.",
    testedBy: "test/controller/leader-elector.test.ts",
  },
  {
    id: "E01",
    url: "https://github.com/mitodl/ol-infrastructure/pull/5457",
    problem: "An Alertmanager route that mutes `Kube.*` also mutes the project's own alerts.",
    testedBy: "test/field/alert-delivery.test.ts",
  },
  {
    id: "E05",
    url: "https://github.com/Smana/cloud-native-ref/issues/1733",
    problem: "An alert rule on a removed metric never fires.",
    testedBy: "test/mixin/queries.test.ts",
  },
  {
    id: "E06",
    url: "https://github.com/prometheus-operator/prometheus-operator/issues/3767",
    problem: "The Prometheus Operator ignores a PrometheusRule because its labels do not match.",
    testedBy: "test/field/alert-delivery.test.ts",
  },
];
