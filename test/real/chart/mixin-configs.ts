/** Flags that `stalewatch dashboards` does not have. */
export const ONLY_OF_RULES: ReadonlySet<string> = new Set([
  "keep-firing-for",
  "grafana-url",
  "runbook-url",
  "label",
  "severity",
]);

/** Each is both the value monitoring.config and a file for --config. */
export const MIXIN_CONFIGS: Readonly<Record<string, object>> = {
  "no setting": {},
  "every setting": {
    "cluster-label": "k8s_cluster",
    "namespace-label": "exported_namespace",
    selector: String.raw` {job="stalewatch", env=~"a\\.b|<c>&'$1'"} `,
    "controller-selector": 'job!="stalewatch"',
    "native-histograms": false,
    "keep-firing-for": false,
    "status-url": "https://status.example.com/",
    "grafana-url": "https://grafana.example.com/a&b",
    "runbook-url": "https://git.example.com/runbooks//",
    label: { page: "yes", tier: '{{ $labels.namespace | reReplaceAll "-.*" "" }}' },
    severity: { StalewatchJobFailed: "info", StalewatchDown: "warning", StalewatchEventsLost: "off" },
  },
  "some settings": { selector: 'job="stalewatch"', "grafana-url": "http://grafana", "native-histograms": false },
};
