/** Flags that `stalewatch dashboards` does not have. */
export const ONLY_OF_RULES: ReadonlySet<string> = new Set([
  "owner-labels",
  "keep-firing-for",
  "grafana-url",
  "runbook-url",
  "label",
  "severity",
]);

/** Each is a file for --config. The chart takes owner-labels in config, and the others in monitoring.config. */
export const MIXIN_CONFIGS: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  "no setting": {},
  "every setting": {
    "cluster-label": "k8s_cluster",
    "namespace-label": "exported_namespace",
    selector: String.raw` {job="stalewatch", env=~"a\\.b|<c>&'$1'"} `,
    "controller-selector": 'job!="stalewatch"',
    "native-histograms": false,
    "keep-firing-for": false,
    "owner-labels": ["team", "app.kubernetes.io/name", "3d"],
    "status-url": "https://status.example.com/",
    "grafana-url": "https://grafana.example.com/a&b",
    "runbook-url": "https://git.example.com/runbooks//",
    label: { page: "yes", tier: '{{ $labels.namespace | reReplaceAll "-.*" "" }}' },
    severity: {
      StalewatchJobFailed: "info",
      StalewatchDown: "warning",
      StalewatchEventsLost: "off",
      StalewatchApiServerStale: "off",
      StalewatchApiServerUnreachable: "info",
    },
  },
  "a selector with a Grafana variable": { selector: 'env="$cluster"', "controller-selector": 'env=~"prod$"' },
  "some settings": {
    "cluster-label": "namespace",
    selector: 'job="stalewatch"',
    "grafana-url": "http://grafana",
    "owner-labels": "team,app,team",
    "native-histograms": false,
  },
};
