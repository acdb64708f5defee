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
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchDown"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|LeaderMissing|OldFindings|TargetDown|SeriesDropped|ApiServerUnreachable)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Down|ApiServerUnreachable)"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},{"name":"controller","matchType":"!~","value":".+"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerUnreachable"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|LeaderMissing|OldFindings|TargetDown|SeriesDropped)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerUnreachable"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerStale"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchApiServerStale"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"cause","matchType":"=~","value":".+ controller|scheduler .+"}],
      "equal": ["{{ $.clusterLabel }}"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWatchStalled"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [
        {
          "name": "alertname",
          "matchType": "=~",
          "value": "Stalewatch(CacheStalled|CacheNeverSynced|ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)",
        },
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWatchStalled"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [
        {
          "name": "alertname",
          "matchType": "=~",
          "value": "Stalewatch(CacheStalled|CacheNeverSynced|ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)",
        },
        {"name":"severity","matchType":"=","value":"warning"},
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(CacheStalled|CacheNeverSynced)"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [
        {
          "name": "alertname",
          "matchType": "=~",
          "value": "Stalewatch(ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)",
        },
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(CacheStalled|CacheNeverSynced)"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [
        {
          "name": "alertname",
          "matchType": "=~",
          "value": "Stalewatch(ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)",
        },
        {"name":"severity","matchType":"=","value":"warning"},
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(LeaderMissing|ControllerNotAnswering)"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"severity","matchType":"=","value":"critical"},
      ],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerDown"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(LeaderMissing|ControllerNotAnswering)"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"severity","matchType":"!~","value":"info"},
      ],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerDown"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"controller","matchType":"!~","value":".+"},
        {"name":"severity","matchType":"=","value":"critical"},
      ],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(JobsBlocked|CacheLagging|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing)"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"controller","matchType":"!~","value":".+"},
        {"name":"severity","matchType":"!~","value":"info"},
      ],
      "targetMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(JobsBlocked|CacheLagging|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing)"},
        {"name":"severity","matchType":"=","value":"warning"},
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining)"}],
      "equal": ["{{ $.clusterLabel }}","program_id","controller"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id","controller"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|WorkerHung|QueueNotDraining)"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchJobsBlocked"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|WorkerHung|QueueNotDraining)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchCacheLagging"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing)"},
        {"name":"severity","matchType":"=","value":"warning"},
      ],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerDown"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|WorkerHung|ReconcileErrors|QueueNotDraining|WatchFailing)"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerDown"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(ControllerStopped|WorkerHung|ReconcileErrors|QueueNotDraining|WatchFailing)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerStopped"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(WorkerHung|QueueNotDraining)"}],
      "equal": ["{{ $.clusterLabel }}","program_id","controller"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerStopped"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(WorkerHung|QueueNotDraining)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id","controller"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(StaleSkips|StaleReads)"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=~","value":"Stalewatch(WatchLagging|QueueNotDraining)"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWatchLagging"},{"name":"program_id","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchQueueNotDraining"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [
        {"name":"alertname","matchType":"=~","value":"Stalewatch(WorkerHung|ReconcileErrors|WriteLoop)"},
        {"name":"program_id","matchType":"=~","value":".+"},
        {"name":"severity","matchType":"!~","value":"info"},
      ],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchQueueNotDraining"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program_id","controller"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"severity","matchType":"=","value":"critical"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchControllerNotAnswering"},{"name":"severity","matchType":"=","value":"warning"}],
      "equal": ["{{ $.clusterLabel }}","program"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},{"name":"controller","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},{"name":"controller","matchType":"!~","value":".+"}],
      "equal": ["{{ $.clusterLabel }}","program_id"],
    },
    {
      "sourceMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},{"name":"controller","matchType":"=~","value":".+"},{"name":"severity","matchType":"!~","value":"info"}],
      "targetMatch": [{"name":"alertname","matchType":"=","value":"StalewatchWriteLoop"},{"name":"controller","matchType":"!~","value":".+"}],
      "equal": ["{{ $.clusterLabel }}","program"],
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
  ],
  "receivers": [{"name":"on-call"},{"name":"platform"},{"name":"nobody"}],
}
{{- end }}
