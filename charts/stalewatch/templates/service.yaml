apiVersion: v1
kind: Service
metadata:
  {{- merge (include "stalewatch.metadata" . | fromYaml) (dict "labels" (include "stalewatch.serviceSelector" . | fromYaml)) | toYaml | nindent 2 }}
spec:
  selector:
    {{- include "stalewatch.podSelector" . | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .Values.ports.metrics }}
      targetPort: stalewatch
    {{- range .Values.extraContainers }}
    {{- range .ports }}
    - name: {{ .name | default (printf "port-%v" .containerPort) }}
      port: {{ .containerPort }}
    {{- end }}
    {{- end }}
