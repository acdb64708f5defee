{{- /* The output of `helm template` is applied as it is, and a pod cannot be changed. */}}
{{- if include "stalewatch.knowsKinds" . }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "stalewatch.name" . | trunc 56 | trimSuffix "-" }}-doctor
  namespace: {{ .Release.Namespace | quote }}
  # The Service must not select it.
  labels:
    {{- merge (dict "app.kubernetes.io/name" "stalewatch-doctor") (include "stalewatch.labels" . | fromYaml) | toYaml | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "stalewatch.serviceAccount" . }}
  {{- with .Values.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- include "stalewatch.placement" . }}
  containers:
    - name: doctor
      image: {{ include "stalewatch.image" . }}
      {{- with .Values.image.pullPolicy }}
      imagePullPolicy: {{ . }}
      {{- end }}
      args: [doctor]
      env:
        - name: STALEWATCH_CONFIG
          value: /etc/stalewatch/{{ ternary "helm-test" "config" (eq .Values.mode "sidecar") }}.yaml
        {{- with include "stalewatch.entries" .Values.env | fromJsonArray }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- include "stalewatch.limits" . | nindent 6 }}
      volumeMounts:
        - name: stalewatch-config
          mountPath: /etc/stalewatch
        {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - name: stalewatch-config
      configMap:
        name: {{ include "stalewatch.name" . }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
