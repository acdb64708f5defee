{{/* Generated from src/alerting: npm run generate. Changes made here are lost. */}}
{{- define "stalewatch.generated.alertmanager" -}}
generated: {
  "route": {
    "matchers": [{"name":"alertname","matchType":"=~","value":"Stalewatch.+"}],
    "receiver": "platform",
    "groupWait": "1m",
    "groupInterval": "5m",
    "repeatInterval": "24h",
    "groupBy": ["{{ $.clusterLabel }}","namespace","alertname","check","cause","program","target","job","controller"{{ range $.ownerLabels }},{{ quote . }}{{ end }}],
    "routes": [
      {"matchers":[{"name":"severity","matchType":"=","value":"info"}],"receiver":"nobody"},
      {
        "matchers": [{"name":"severity","matchType":"=","value":"critical"}],
        "receiver": "on-call",
        "repeatInterval": "4h",
        "routes": [
          {"matchers":[{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"cause","matchType":"=","value":"manager Kueue"}],"groupBy":["{{ $.clusterLabel }}","alertname","cause"]},
          {"matchers":[{"name":"program_id","matchType":"=~","value":".+"}],"groupBy":["{{ $.clusterLabel }}","program_id"{{ range $.ownerLabels }},{{ quote . }}{{ end }}]},
        ],
      },
      {"matchers":[{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"cause","matchType":"=","value":"manager Kueue"}],"groupBy":["{{ $.clusterLabel }}","alertname","cause"]},
      {"matchers":[{"name":"program_id","matchType":"=~","value":".+"}],"groupBy":["{{ $.clusterLabel }}","program_id"{{ range $.ownerLabels }},{{ quote . }}{{ end }}]},
    ],
  },
  "inhibitRules": [
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(WatchStalled|CacheStalled|CacheNeverSynced|ControllerDown)"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"severity","matchType":"=","value":"critical"},
      ],
      "targetMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerNotAnswering|CacheLagging|WatchLagging|WatchFailing|StaleSkips|WorkerHung|QueueNotDraining)"},
        {"name":"severity","matchType":"=","value":"warning"},
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(CacheLagging|WatchLagging|WatchFailing|StaleSkips|WorkerHung|QueueNotDraining)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerDown|ControllerNotAnswering)"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"severity","matchType":"!~","value":"info"},
      ],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerGone"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerStopped"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(WorkerHung|QueueNotDraining)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id","controller"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchCacheLagging"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(WatchLagging|StaleSkips)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchStaleSkips"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWatchLagging"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"severity","matchType":"!~","value":"info"},
        {"name":"controller","matchType":"=~","value":".+"},
      ],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},{"name":"severity","matchType":"=","value":"warning"},{"name":"controller","matchType":"!~","value":".+"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchLeaderMissing"},{"name":"severity","matchType":"!~","value":"info"},{"name":"owner_name","matchType":"=","value":"kube-controller-manager"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchTargetDown"},{"name":"severity","matchType":"=","value":"warning"},{"name":"target","matchType":"=","value":"kube-controller-manager"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchLeaderMissing"},{"name":"severity","matchType":"!~","value":"info"},{"name":"owner_name","matchType":"=","value":"kube-scheduler"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchTargetDown"},{"name":"severity","matchType":"=","value":"warning"},{"name":"target","matchType":"=","value":"kube-scheduler"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
  ],
  "receivers": [{"name":"on-call"},{"name":"platform"},{"name":"nobody"}],
}
{{- end }}
