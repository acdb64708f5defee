apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      helm.sh/hook: pre-install,pre-upgrade
      helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
      helm.sh/hook-weight: '1'
    creationTimestamp: '2026-09-15T11:43:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
      batch.kubernetes.io/job-name: gatekeeper-update-crds-hook
      controller-uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
      job-name: gatekeeper-update-crds-hook
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  spec:
    backoffLimit: 0
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
          batch.kubernetes.io/job-name: gatekeeper-update-crds-hook
          controller-uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
          job-name: gatekeeper-update-crds-hook
      spec:
        containers:
        - args:
          - apply
          - -f
          - crds/
          image: openpolicyagent/gatekeeper-crds:v3.11.0
          imagePullPolicy: IfNotPresent
          name: crds-upgrade
          resources: {}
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
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        nodeSelector:
          kubernetes.io/os: linux
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        serviceAccount: gatekeeper-admin-upgrade-crds
        serviceAccountName: gatekeeper-admin-upgrade-crds
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T11:43:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:43:00Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-64dgc" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:43:00Z'
    name: gatekeeper-update-crds-hook.18d57bd4b3119011
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 796cc8f9-175e-4fc5-99aa-e3b0f1b9a753
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:01Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:43:01Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-k7ssf" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:43:01Z'
    name: gatekeeper-update-crds-hook.18d57bd4f57ce4d7
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: dcbc7a3a-237a-4f20-b203-6d5b5960fa16
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:43:03Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-65ccq" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:43:03Z'
    name: gatekeeper-update-crds-hook.18d57bd5784d7a15
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 7f9ee22d-3bc5-4880-a1ad-ea86e30d646d
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:07Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:43:07Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-2d7kg" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:43:07Z'
    name: gatekeeper-update-crds-hook.18d57bd67446419b
    namespace: gatekeeper-system
    resourceVersion: '8999797'
    uid: eaa1d39e-3bb8-4d2c-a39a-0f25f1019d77
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:15Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:43:15Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-jnl2k" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:43:15Z'
    name: gatekeeper-update-crds-hook.18d57bd849543e1d
    namespace: gatekeeper-system
    resourceVersion: '8999799'
    uid: 2062b509-5140-4f65-b01e-1110d935a9ef
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:31Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:43:31Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-8wdml" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:43:31Z'
    name: gatekeeper-update-crds-hook.18d57bdbf3652797
    namespace: gatekeeper-system
    resourceVersion: '8999802'
    uid: 68d778c3-2872-4f00-a58e-760df085af85
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:44:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:44:03Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-4x8bb" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:44:03Z'
    name: gatekeeper-update-crds-hook.18d57be3605e2183
    namespace: gatekeeper-system
    resourceVersion: '8999808'
    uid: fa246c00-997f-48a0-a0b4-226235d3c1cb
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:45:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:45:03Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-fgwjv" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:45:03Z'
    name: gatekeeper-update-crds-hook.18d57bf142ed4f18
    namespace: gatekeeper-system
    resourceVersion: '8999820'
    uid: 198ab535-d5ed-4b2f-b192-a078af791815
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:46:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:46:03Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-654qr" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:46:03Z'
    name: gatekeeper-update-crds-hook.18d57bff6feb1a85
    namespace: gatekeeper-system
    resourceVersion: '8999832'
    uid: 06eb1950-b96d-4f67-b6ca-81ad107f273a
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:47:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:47:03Z'
  message: 'Error creating: pods "gatekeeper-update-crds-hook-z5fvq" is forbidden:
    violates PodSecurity "restricted:v1.24": seccompProfile (pod or container "install-oneagent"
    must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:47:03Z'
    name: gatekeeper-update-crds-hook.18d57c0d4e8e5d7d
    namespace: gatekeeper-system
    resourceVersion: '8999844'
    uid: 5ecfa73e-29f5-4ae1-b839-31b2d6ac432f
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 12
  eventTime: null
  firstTimestamp: '2026-09-15T11:48:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: gatekeeper-update-crds-hook
    namespace: gatekeeper-system
    resourceVersion: '8999796'
    uid: 00e8503a-8e1b-4b1e-b212-4068f2479b47
  kind: Event
  lastTimestamp: '2026-09-15T11:59:03Z'
  message: '(combined from similar events): Error creating: pods "gatekeeper-update-crds-hook-s58gh"
    is forbidden: violates PodSecurity "restricted:v1.24": seccompProfile (pod or
    container "install-oneagent" must set securityContext.seccompProfile.type to "RuntimeDefault"
    or "Localhost")'
  metadata:
    creationTimestamp: '2026-09-15T11:48:03Z'
    name: gatekeeper-update-crds-hook.18d57c1b50291287
    namespace: gatekeeper-system
    resourceVersion: '8999856'
    uid: 149db2e2-93c1-4f75-8862-43b341d39770
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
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
      uid: 0b3dc832-dc30-4837-8a9b-3324bcfc9c0e
    resourceVersion: '5544000'
    uid: a7925611-4645-489b-ab31-cbc80d1c09db
  spec:
    holderIdentity: control-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.512683Z'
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
      uid: adf62141-b370-45be-90b3-68882524d7a8
    resourceVersion: '5544000'
    uid: 1878289e-2b9e-48d9-ad49-5f77244832de
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:53.214961Z'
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
      uid: 96b05743-5a2c-40f7-b0b1-13a7a90416d7
    resourceVersion: '5544000'
    uid: f15e3f2d-3b32-4eef-82a4-96ca0ce4e9e7
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:54.363891Z'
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
      uid: d75c9bb6-473d-42b6-93b5-7264bae57586
    resourceVersion: '5544000'
    uid: 9b05e5c3-5321-416e-a006-ca4b673e84ce
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.492580Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '5544000'
    uid: 78d247bc-fb20-438c-a090-0412e305ce56
  spec:
    acquireTime: '2026-08-15T12:00:00.277807Z'
    holderIdentity: control-1_35c4c093-bfdd-4e96-b13b-01439737d718
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:58.730814Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '5544000'
    uid: cf3b3379-65e2-4bf9-b1d9-b71e9475144b
  spec:
    acquireTime: '2026-08-15T12:00:00.540787Z'
    holderIdentity: control-1_595f3528-8d53-4394-8734-bb84ab123d42
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.646266Z'
kind: List
metadata:
  resourceVersion: ''
