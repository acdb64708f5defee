{{/* Generated from src/monitor/mixin: npm run generate. Changes made here are lost. */}}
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
          {
            "matchers": [{"name":"alertname","matchType":"=","value":"StalewatchLeaderMissing"}],
            "groupBy": ["{{ $.clusterLabel }}","namespace","alertname","check","cause","program","target","job","controller",{{ range $.ownerLabels }}{{ quote . }},{{ end }}"owner_name"],
          },
          {"matchers":[{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"cause","matchType":"=","value":"manager Kueue"}],"groupBy":["{{ $.clusterLabel }}","alertname","cause"]},
        ],
      },
      {"matchers":[{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"cause","matchType":"=","value":"manager Kueue"}],"groupBy":["{{ $.clusterLabel }}","alertname","cause"]},
      {
        "matchers": [{"name":"alertname","matchType":"=","value":"StalewatchLeaderMissing"}],
        "groupBy": ["{{ $.clusterLabel }}","namespace","alertname","check","cause","program","target","job","controller",{{ range $.ownerLabels }}{{ quote . }},{{ end }}"owner_name"],
      },
      {
        "matchers": [{"name":"alertname","matchType":"=","value":"StalewatchStaleSkips"}],
        "groupBy": ["{{ $.clusterLabel }}","namespace","alertname","check","cause","program","target","job"{{ range $.ownerLabels }},{{ quote . }}{{ end }}],
      },
    ],
  },
  "inhibitRules": [
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchDown"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|WriteLoop|LeaderMissing|OldFindings|TargetDown|SeriesDropped|ApiServerUnreachable)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerUnreachable"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|WriteLoop|LeaderMissing|OldFindings|TargetDown|SeriesDropped)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerUnreachable"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerStale"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerStale"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"cause","matchType":"=~","value":".+ controller|scheduler .+"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchCacheStalled"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchCacheLagging"}],
      "equal": ["{{ $.clusterLabel }}","target"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWatchStalled"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(WatchFailing|WatchLagging|EventsLost)"}],
      "equal": ["{{ $.clusterLabel }}","namespace","job","program"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchLeaderMissing"},{"name":"owner_name","matchType":"=","value":"kube-controller-manager"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchTargetDown"},{"name":"target","matchType":"=","value":"kube-controller-manager"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchLeaderMissing"},{"name":"owner_name","matchType":"=","value":"kube-scheduler"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchTargetDown"},{"name":"target","matchType":"=","value":"kube-scheduler"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerStopped"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchQueueNotDraining"}],
      "equal": ["{{ $.clusterLabel }}","namespace","job","program","controller"],
    },
  ],
  "receivers": [{"name":"on-call"},{"name":"platform"},{"name":"nobody"}],
}
{{- end }}
