apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      cronjob.kubernetes.io/instantiate: manual
    creationTimestamp: '2026-09-15T03:36:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 93967807-d4ac-4473-b614-5566a737b568
      batch.kubernetes.io/job-name: daily-score-manual-x8qw9
      controller-uid: 93967807-d4ac-4473-b614-5566a737b568
      job-name: daily-score-manual-x8qw9
    name: daily-score-manual-x8qw9
    namespace: default
    resourceVersion: '8993952'
    uid: 93967807-d4ac-4473-b614-5566a737b568
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 93967807-d4ac-4473-b614-5566a737b568
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 93967807-d4ac-4473-b614-5566a737b568
          batch.kubernetes.io/job-name: daily-score-manual-x8qw9
          controller-uid: 93967807-d4ac-4473-b614-5566a737b568
          job-name: daily-score-manual-x8qw9
      spec:
        containers:
        - env:
          - name: GITHUB_AUTH_TOKEN
            valueFrom:
              secretKeyRef:
                key: token
                name: github
          - name: GCS_BUCKET
            value: ossf-scorecards
          image: gcr.io/openssf/cron:latest
          imagePullPolicy: Always
          name: run-score
          resources:
            limits:
              memory: 1Gi
            requests:
              memory: 1Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T03:36:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T03:36:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: daily-score-manual-x8qw9-
    labels:
      batch.kubernetes.io/controller-uid: 93967807-d4ac-4473-b614-5566a737b568
      batch.kubernetes.io/job-name: daily-score-manual-x8qw9
      controller-uid: 93967807-d4ac-4473-b614-5566a737b568
      job-name: daily-score-manual-x8qw9
    name: daily-score-manual-x8qw9-5qbpr
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: daily-score-manual-x8qw9
      uid: 93967807-d4ac-4473-b614-5566a737b568
    resourceVersion: '8993952'
    uid: 0bae77dd-f2cf-4403-9e35-0ca19331f269
  spec:
    containers:
    - env:
      - name: GITHUB_AUTH_TOKEN
        valueFrom:
          secretKeyRef:
            key: token
            name: github
      - name: GCS_BUCKET
        value: ossf-scorecards
      image: gcr.io/openssf/cron:latest
      imagePullPolicy: Always
      name: run-score
      resources:
        limits:
          memory: 1Gi
        requests:
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-r6c9r
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: kube-api-access-r6c9r
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:36:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:36:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:54:00Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:54:00Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:36:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://7ac02d717859410d08fdcfe6e86a9bca6265cc7cc787020243aae807657d53bd
      image: gcr.io/openssf/cron:latest
      imageID: gcr.io/openssf/cron@sha256:131f0898131bcad79b8d7ee3492c8a6ab4ff2c6c7274b6ff0ba3ac186559c79e
      lastState:
        terminated:
          containerID: containerd://a1c3d60b4ef5145d97abe053e9e00c2f59fde824d49e716f5b222c87290da390
          exitCode: 137
          finishedAt: '2026-09-15T11:53:59Z'
          reason: OOMKilled
          startedAt: '2026-09-15T09:08:00Z'
      name: run-score
      ready: true
      restartCount: 3
      started: true
      state:
        running:
          startedAt: '2026-09-15T11:54:00Z'
    hostIP: 10.0.0.12
    hostIPs:
    - ip: 10.0.0.12
    phase: Running
    podIP: 10.244.2.108
    podIPs:
    - ip: 10.244.2.108
    qosClass: Burstable
    startTime: '2026-09-15T03:36:00Z'
- apiVersion: v1
  count: 4
  eventTime: null
  firstTimestamp: '2026-09-15T03:36:01Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{run-score}
    kind: Pod
    name: daily-score-manual-x8qw9-5qbpr
    namespace: default
    resourceVersion: '8993952'
    uid: 0bae77dd-f2cf-4403-9e35-0ca19331f269
  kind: Event
  lastTimestamp: '2026-09-15T11:54:00Z'
  message: 'Created container: run-score'
  metadata:
    creationTimestamp: '2026-09-15T03:36:01Z'
    name: daily-score-manual-x8qw9-5qbpr.18d5614196e577f1
    namespace: default
    resourceVersion: '8993952'
    uid: a923b50d-3bc9-42e6-b0d0-15e563f8bd63
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 4
  eventTime: null
  firstTimestamp: '2026-09-15T03:36:01Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{run-score}
    kind: Pod
    name: daily-score-manual-x8qw9-5qbpr
    namespace: default
    resourceVersion: '8993952'
    uid: 0bae77dd-f2cf-4403-9e35-0ca19331f269
  kind: Event
  lastTimestamp: '2026-09-15T11:54:00Z'
  message: 'Successfully pulled image "gcr.io/openssf/cron:latest" in 612ms (612ms
    including waiting). Image size: 48211334 bytes.'
  metadata:
    creationTimestamp: '2026-09-15T03:36:01Z'
    name: daily-score-manual-x8qw9-5qbpr.18d56141ac4ede92
    namespace: default
    resourceVersion: '8993952'
    uid: e8786356-943f-40c6-b85b-6d683c4ea61e
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 4
  eventTime: null
  firstTimestamp: '2026-09-15T03:36:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{run-score}
    kind: Pod
    name: daily-score-manual-x8qw9-5qbpr
    namespace: default
    resourceVersion: '8993952'
    uid: 0bae77dd-f2cf-4403-9e35-0ca19331f269
  kind: Event
  lastTimestamp: '2026-09-15T11:54:00Z'
  message: Started container run-score
  metadata:
    creationTimestamp: '2026-09-15T03:36:02Z'
    name: daily-score-manual-x8qw9-5qbpr.18d56141d5cc2c22
    namespace: default
    resourceVersion: '8993952'
    uid: 2d61fe28-bed2-4c4c-b520-456c49f20327
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: control-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: control-1
      uid: e7170bbb-da9b-4cf2-8384-b919fee59673
    resourceVersion: '5544000'
    uid: 44b59441-46ff-4033-8209-7921e4816514
  spec:
    holderIdentity: control-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.843227Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: worker-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-1
      uid: 53fa2c69-f4b8-4f37-b9ac-6d9bca5a3943
    resourceVersion: '5544000'
    uid: e932f9ec-23a6-4320-9bb7-67c10bd71b9f
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:59.803622Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: worker-2
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-2
      uid: 39271f7b-7925-4b35-8b1f-827372ab105f
    resourceVersion: '5544000'
    uid: c4d230b7-36d9-4b48-b371-c3ea2d8e8b31
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:53.966095Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: worker-3
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-3
      uid: 22fdfb1f-0400-4c69-92c1-5dcdf67bc9aa
    resourceVersion: '5544000'
    uid: 040105a7-c3a0-4c2e-a171-1b6335205e07
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:58.202916Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '5544000'
    uid: 4554ca23-4832-4740-905d-c4f2c14c1d1d
  spec:
    acquireTime: '2026-08-15T12:00:00.704822Z'
    holderIdentity: control-1_104f231e-ad9b-415e-8563-15b7fc613a10
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:58.952460Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '5544000'
    uid: 57f0ca60-c7b8-4502-948e-f24c4ae166b1
  spec:
    acquireTime: '2026-08-15T12:00:00.709223Z'
    holderIdentity: control-1_fab0fb36-494a-45eb-ae81-6f1aac5b1051
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:58.201518Z'
kind: List
metadata:
  resourceVersion: ''
