{{- /* In mode sidecar, a policy would block the ports of the controller. */}}
{{- if and .Values.networkPolicy.enabled (ne .Values.mode "sidecar") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "stalewatch.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "stalewatch.podSelector" . | nindent 6 }}
  # Egress stays open: no selector matches the API server in every cluster.
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: {{ .Values.ports.metrics }}
      {{- if include "stalewatch.text" .Values.prometheus.namespace }}
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ include "stalewatch.text" .Values.prometheus.namespace | quote }}
      {{- else if not (include "stalewatch.secure" .) }}
      {{- if include "stalewatch.isMonitored" . }}
      {{- fail "metrics need no token with these values, so the NetworkPolicy allows only one namespace: set prometheus.namespace" }}
      {{- end }}
      from:
        - podSelector: {}
      {{- end }}
    {{- range .Values.extraContainers }}
    {{- range .ports }}
    - ports:
        - port: {{ .containerPort }}
    {{- end }}
    {{- end }}
{{- end }}
