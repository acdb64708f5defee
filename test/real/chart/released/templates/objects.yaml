---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: stalewatch
  namespace: "shop"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: stalewatch
      app.kubernetes.io/instance: "stalewatch"
  # Egress stays open: no selector matches the API server in every cluster.
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 9444
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: "monitoring"
    - ports:
        - port: 8080

---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: stalewatch
  namespace: "shop"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"

---
apiVersion: v1
kind: ConfigMap
metadata:
  name: stalewatch
  namespace: "shop"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
data:
  config.yaml: |
    lag-budget: 1m
    max-series: 2000000
    metrics-secure: true
    owners:
    - /etc/stalewatch/owners.yaml
    termination-messages: false
  owners.yaml: |
    - { group: example.com, version: v1, kind: Backup, resource: backups }

---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch
rules:
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
  # Cached only if Kueue is installed.
  - apiGroups: [kueue.x-k8s.io]
    resources: [workloads]
    verbs: [list, watch]
  # Listed only to find the cause of a problem.
  - apiGroups: [""]
    resources: [events, nodes, namespaces]
    verbs: [list]
  # Names the aggregated API that keeps a cache from syncing.
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices]
    verbs: [list]
  # Shows whether a Prometheus selects the ServiceMonitor.
  - apiGroups: [monitoring.coreos.com]
    resources: [servicemonitors, prometheuses, prometheusagents]
    verbs: [list]
  # Reviews check the tokens of scrapes. They store nothing.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  - apiGroups:
      - example.com
    resources:
      - backups
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-metrics-reader
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stalewatch
subjects:
  - kind: ServiceAccount
    name: stalewatch
    namespace: "shop"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-metrics-reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stalewatch-metrics-reader
subjects:
  - kind: ServiceAccount
    name: prometheus
    namespace: "monitoring"

---
apiVersion: v1
kind: Service
metadata:
  name: stalewatch
  namespace: "shop"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
spec:
  selector:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
  ports:
    - name: metrics
      port: 9444
      targetPort: stalewatch
    - name: page
      port: 8080

---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stalewatch
  namespace: "shop"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
spec:
  replicas: 1
  # Two pods would export every series twice.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: stalewatch
      app.kubernetes.io/instance: "stalewatch"
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: stalewatch
        app.kubernetes.io/name: stalewatch
        team: platform
      annotations:
        checksum/stalewatch: 5dfbc93519a2049cadc7d7903399cbd52527e8394a375ec47646db7b64b9bcb3
        example.com/team: platform
    spec:
      serviceAccountName: stalewatch
      imagePullSecrets:
        - name: registry
      nodeSelector:
        pool: system
      priorityClassName: system-cluster-critical
      tolerations:
        - key: system
          operator: Exists
      containers:
        - name: stalewatch
          image: "registry.example.com/stalewatch:test"
          args:
            - run
            - --state-dir=/var/lib/stalewatch
            - --metrics-bind-address=:9444
            - --health-probe-bind-address=:8082
          env:
            - name: STALEWATCH_CONFIG
              value: /etc/stalewatch/config.yaml
            - name: OTEL_SERVICE_NAME
              value: jobs
          ports:
            - name: stalewatch
              containerPort: 9444
          livenessProbe:
            httpGet:
              path: /healthz
              port: 8082
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8082
            timeoutSeconds: 5
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: stalewatch-config
              mountPath: /etc/stalewatch
            - name: stalewatch-state
              mountPath: /var/lib/stalewatch
            - mountPath: /etc/ca
              name: ca
        - image: registry.example.com/proxy
          name: proxy
          ports:
            - containerPort: 8080
              name: page
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
      volumes:
        - name: stalewatch-config
          configMap:
            name: stalewatch
        # Keeps the ages of some problems when the container restarts.
        - name: stalewatch-state
          emptyDir:
            sizeLimit: 16Mi
        - configMap:
            name: ca
          name: ca

---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
    release: stack
  name: stalewatch
  namespace: shop
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: stalewatch
      app.kubernetes.io/instance: "stalewatch"
  endpoints:
    - port: metrics
      # Keeps the namespace of the Job in alerts.
      honorLabels: true
      scheme: https
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig:
        insecureSkipVerify: true
