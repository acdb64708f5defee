# Generated: npm run generate. Changes made here are lost.
apiVersion: v1
kind: Namespace
metadata:
  name: stalewatch
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# Source: stalewatch/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: stalewatch
  namespace: "stalewatch"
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
        - port: 8444
---
# Source: stalewatch/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: stalewatch
  namespace: "stalewatch"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
---
# Source: stalewatch/templates/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: stalewatch
  namespace: "stalewatch"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
data:
  config.yaml: |
    metrics-secure: true
---
# Source: stalewatch/templates/state.yaml
# The sidecar keeps its state here. It has no data, so that Helm, Argo CD and Flux leave the sidecar's alone.
apiVersion: v1
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-state
  namespace: stalewatch
---
# Source: stalewatch/templates/rbac.yaml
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
  # Show whether their controllers answer.
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets, daemonsets]
    verbs: [list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [persistentvolumeclaims, namespaces]
    verbs: [list, watch]
  - apiGroups: [argoproj.io]
    resources: [applications]
    verbs: [list, watch]
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [list, watch]
  - apiGroups: [cluster.x-k8s.io]
    resources: [clusters, machinedeployments, machines]
    verbs: [list, watch]
  - apiGroups: [external-secrets.io]
    resources: [externalsecrets]
    verbs: [list, watch]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [list, watch]
  - apiGroups: [kueue.x-k8s.io]
    resources: [workloads, localqueues, clusterqueues]
    verbs: [list, watch]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [list, watch]
  - apiGroups: [pkg.crossplane.io]
    resources: [providers, configurations, functions]
    verbs: [list, watch]
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories, ocirepositories, helmrepositories, helmcharts, buckets]
    verbs: [list, watch]
  # Listed only to find the cause of a problem.
  - apiGroups: [""]
    resources: [events, nodes]
    verbs: [list]
  # Show which workload answers a type. Listed at most every ten minutes.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings, clusterroles, clusterrolebindings]
    verbs: [list]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list]
  # Names the aggregated API that keeps a cache from syncing.
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices]
    verbs: [list]
  # Reviews check the tokens of scrapes. They store nothing.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
# Source: stalewatch/templates/rbac.yaml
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
# Source: stalewatch/templates/rbac.yaml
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
    namespace: "stalewatch"
---
# Source: stalewatch/templates/state.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-state
  namespace: stalewatch
rules:
  # The sidecar's only write.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stalewatch-state"]
    verbs: [get, update]
---
# Source: stalewatch/templates/state.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-state
  namespace: stalewatch
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: stalewatch-state
subjects:
  - kind: ServiceAccount
    name: stalewatch
    namespace: "stalewatch"
---
# Source: stalewatch/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
    stalewatch: stalewatch
  name: stalewatch
  namespace: stalewatch
spec:
  selector:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
  ports:
    - name: metrics
      port: 8444
      targetPort: stalewatch
---
# Source: stalewatch/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stalewatch
  namespace: "stalewatch"
  labels:
    app.kubernetes.io/name: stalewatch
    app.kubernetes.io/instance: "stalewatch"
spec:
  replicas: 1
  # Two pods would export every series twice, and share the claim.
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
      annotations:
        checksum/stalewatch: 559e412ea6b1183db16490b931ca8ab9b548b44dd9a90507ecbe1996ce7149f4
    spec:
      serviceAccountName: stalewatch
      containers:
        - name: stalewatch
          image: "stalewatch:0.11.0"
          args:
            - run
            - --state-dir=/var/lib/stalewatch
            - --state-configmap=stalewatch-state
            - --metrics-bind-address=:8444
            - --health-probe-bind-address=:8082
          env:
            - name: STALEWATCH_CONFIG
              value: /etc/stalewatch/config.yaml
          ports:
            - name: stalewatch
              containerPort: 8444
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
              memory: 512Mi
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
      volumes:
        - name: stalewatch-config
          configMap:
            name: stalewatch
        # Keeps the state when the container restarts, with more detail than the ConfigMap has.
        - name: stalewatch-state
          emptyDir:
            sizeLimit: 16Mi
