{{/* The pod template of the Deployment, and of the patch in mode sidecar. Its names must not collide with those of a controller. */}}
{{- define "stalewatch.pod" -}}
metadata:
  labels:
    {{- /* In your controller's pod, a common label could replace one that its Deployment selects. */}}
    {{- $labels := ternary dict (include "stalewatch.labels" . | fromYaml) (eq .Values.mode "sidecar") }}
    {{- mergeOverwrite $labels (include "stalewatch.texts" .Values.podLabels | fromJson) (include "stalewatch.podSelector" . | fromYaml) | toYaml | nindent 4 }}
  annotations:
    {{- /* The sidecar reads its files once, and rarely tries a forbidden type again, so a change must restart it. */}}
    {{- $permissions := list .Values.rbac (include "stalewatch.isMonitored" . | eq "true") (include "stalewatch.operatorTypes" .) (include "stalewatch.installedTypes" .) }}
    checksum/stalewatch: {{ list (include "stalewatch.config" .) (include "stalewatch.files" . | fromJson) $permissions | toJson | sha256sum }}
    {{- with include "stalewatch.texts" .Values.podAnnotations | fromJson }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- if ne .Values.mode "sidecar" }}
  serviceAccountName: {{ include "stalewatch.serviceAccount" . }}
  {{- end }}
  {{- $claim := include "stalewatch.claim" . }}
  {{- $group := dig "securityContext" "runAsGroup" 0 (include "stalewatch.limits" . | fromYaml) }}
  {{- $context := .Values.podSecurityContext | default dict | deepCopy }}
  {{- if and $context (eq .Values.mode "sidecar") }}
  {{- fail "podSecurityContext would change your controller's pod in mode sidecar: use securityContext, which only applies to the Stalewatch container" }}
  {{- end }}
  {{- if and $claim $group }}{{ $context = mergeOverwrite (dict "fsGroup" (int $group) "fsGroupChangePolicy" "OnRootMismatch") $context }}{{ end }}
  {{- with $context }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- include "stalewatch.placement" . }}
  containers:
    - name: stalewatch
      image: {{ include "stalewatch.image" . }}
      {{- with .Values.image.pullPolicy }}
      imagePullPolicy: {{ . }}
      {{- end }}
      args:
        - run
        - --state-dir=/var/lib/stalewatch
        - --state-configmap={{ include "stalewatch.stateName" . }}
        - --metrics-bind-address=:{{ .Values.ports.metrics }}
        - --health-probe-bind-address=:{{ .Values.ports.health }}
      env:
        {{- /* A variable, so that `doctor` in this container reads the same file. */}}
        - name: STALEWATCH_CONFIG
          value: /etc/stalewatch/config.yaml
        {{- with include "stalewatch.entries" .Values.env | fromJsonArray }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - name: stalewatch
          containerPort: {{ .Values.ports.metrics }}
      livenessProbe:
        httpGet:
          path: /healthz
          port: {{ .Values.ports.health }}
        timeoutSeconds: 5
      {{- /* An unready container would take the controller out of service. */}}
      {{- if ne .Values.mode "sidecar" }}
      readinessProbe:
        httpGet:
          path: /readyz
          port: {{ .Values.ports.health }}
        timeoutSeconds: 5
      {{- end }}
      {{- include "stalewatch.limits" . | nindent 6 }}
      volumeMounts:
        - name: stalewatch-config
          mountPath: /etc/stalewatch
        - name: stalewatch-state
          mountPath: /var/lib/stalewatch
        {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- with .Values.extraContainers }}{{ toYaml . | nindent 4 }}{{ end }}
  volumes:
    - name: stalewatch-config
      configMap:
        name: {{ include "stalewatch.name" . }}
    # Keeps the state when the container restarts, with more detail than the ConfigMap has.
    - name: stalewatch-state
      {{- if $claim }}
      persistentVolumeClaim:
        claimName: {{ quote $claim }}
      {{- else }}
      emptyDir:
        sizeLimit: 16Mi
      {{- end }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}

{{- define "stalewatch.image" -}}
"{{ include "stalewatch.text" .Values.image.repository }}:{{ include "stalewatch.text" .Values.image.tag | default .Chart.AppVersion }}"
{{- end }}

{{/* The fields of the spec of a pod that say where it runs, indented. */}}
{{- define "stalewatch.placement" -}}
  {{- range $key, $value := dict
    "affinity" .Values.affinity
    "imagePullSecrets" (include "stalewatch.entries" .Values.imagePullSecrets | fromJsonArray)
    "nodeSelector" (include "stalewatch.texts" .Values.nodeSelector | fromJson)
    "priorityClassName" (include "stalewatch.text" .Values.priorityClassName)
    "tolerations" (include "stalewatch.entries" .Values.tolerations | fromJsonArray)
  }}
  {{- if $value }}{{ dict $key $value | toYaml | nindent 2 }}{{ end }}
  {{- end }}
{{- end }}

{{/* The resources and the security context of a container. */}}
{{- define "stalewatch.limits" -}}
{{- $container := pick .Values "resources" "securityContext" | deepCopy }}
{{- /* OpenShift assigns a user from the range of the namespace, and refuses the default of values.yaml. */}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- range $key, $value := pick ($container.securityContext | default dict) "runAsUser" "runAsGroup" }}
{{- if eq (int $value) 65532 }}{{ $_ := unset $container.securityContext $key }}{{ end }}
{{- end }}
{{- end }}
{{- toYaml $container }}
{{- end }}

{{/* The patch that takes the container out of the pod of a controller again. */}}
{{- define "stalewatch.removal" -}}
{{- $pod := include "stalewatch.pod" . | fromYaml }}
metadata:
  labels: {stalewatch: null}
  annotations: {checksum/stalewatch: null}
spec:
  {{- range $field := list "containers" "volumes" }}
  {{ $field }}:
    {{- range get $pod.spec $field }}
    - {name: {{ quote .name }}, $patch: delete}
    {{- end }}
  {{- end }}
{{- end }}
