{{/* Generated from src/alerting: npm run generate. Changes made here are lost. */}}
{{- define "stalewatch.generated.testAlert" -}}
generated: {
  "name": "stalewatch.test",
  "rules": [
    {
      "alert": "StalewatchTest",
      "expr": "group by ({{ $.clusterLabel }}) (stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) and on () (vector(time()) < {{ $.requestedAt }} + 900)",
      "labels": {"severity":"warning","cause":"test {{ $.requestedAt }}"},
      "annotations": {"summary":"Stalewatch's alerts reach this receiver","description":"This is a test, and needs no action. It ends 15 minutes after the time in the Helm value monitoring.testAlert."},
    },
  ],
}
{{- end }}
