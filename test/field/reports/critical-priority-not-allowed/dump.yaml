apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T09:30:00Z'
    creationTimestamp: '2026-09-15T09:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
      batch.kubernetes.io/job-name: rebalancer-29824410
      controller-uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
      job-name: rebalancer-29824410
    name: rebalancer-29824410
    namespace: rebalance
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: rebalancer
      uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
    resourceVersion: '9550418'
    uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
          batch.kubernetes.io/job-name: rebalancer-29824410
          controller-uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
          job-name: rebalancer-29824410
      spec:
        containers:
        - image: registry.example.com/rebalance:2.3.1
          imagePullPolicy: IfNotPresent
          name: rebalance
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        priorityClassName: system-cluster-critical
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T09:30:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T10:00:00Z'
    creationTimestamp: '2026-09-15T10:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
      batch.kubernetes.io/job-name: rebalancer-29824440
      controller-uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
      job-name: rebalancer-29824440
    name: rebalancer-29824440
    namespace: rebalance
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: rebalancer
      uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
    resourceVersion: '9764973'
    uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
          batch.kubernetes.io/job-name: rebalancer-29824440
          controller-uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
          job-name: rebalancer-29824440
      spec:
        containers:
        - image: registry.example.com/rebalance:2.3.1
          imagePullPolicy: IfNotPresent
          name: rebalance
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        priorityClassName: system-cluster-critical
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T10:00:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T10:30:00Z'
    creationTimestamp: '2026-09-15T10:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 344960b0-2a41-4343-b219-e61242520c3e
      batch.kubernetes.io/job-name: rebalancer-29824470
      controller-uid: 344960b0-2a41-4343-b219-e61242520c3e
      job-name: rebalancer-29824470
    name: rebalancer-29824470
    namespace: rebalance
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: rebalancer
      uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
    resourceVersion: '9357019'
    uid: 344960b0-2a41-4343-b219-e61242520c3e
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 344960b0-2a41-4343-b219-e61242520c3e
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 344960b0-2a41-4343-b219-e61242520c3e
          batch.kubernetes.io/job-name: rebalancer-29824470
          controller-uid: 344960b0-2a41-4343-b219-e61242520c3e
          job-name: rebalancer-29824470
      spec:
        containers:
        - image: registry.example.com/rebalance:2.3.1
          imagePullPolicy: IfNotPresent
          name: rebalance
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        priorityClassName: system-cluster-critical
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T10:30:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:00:00Z'
    creationTimestamp: '2026-09-15T11:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
      batch.kubernetes.io/job-name: rebalancer-29824500
      controller-uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
      job-name: rebalancer-29824500
    name: rebalancer-29824500
    namespace: rebalance
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: rebalancer
      uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
    resourceVersion: '9751209'
    uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
          batch.kubernetes.io/job-name: rebalancer-29824500
          controller-uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
          job-name: rebalancer-29824500
      spec:
        containers:
        - image: registry.example.com/rebalance:2.3.1
          imagePullPolicy: IfNotPresent
          name: rebalance
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        priorityClassName: system-cluster-critical
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T11:00:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:30:00Z'
    creationTimestamp: '2026-09-15T11:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
      batch.kubernetes.io/job-name: rebalancer-29824530
      controller-uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
      job-name: rebalancer-29824530
    name: rebalancer-29824530
    namespace: rebalance
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: rebalancer
      uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
    resourceVersion: '9449000'
    uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
          batch.kubernetes.io/job-name: rebalancer-29824530
          controller-uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
          job-name: rebalancer-29824530
      spec:
        containers:
        - image: registry.example.com/rebalance:2.3.1
          imagePullPolicy: IfNotPresent
          name: rebalance
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        priorityClassName: system-cluster-critical
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T11:30:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T12:00:00Z'
    creationTimestamp: '2026-09-15T12:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
      batch.kubernetes.io/job-name: rebalancer-29824560
      controller-uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
      job-name: rebalancer-29824560
    name: rebalancer-29824560
    namespace: rebalance
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: rebalancer
      uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
    resourceVersion: '9237228'
    uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
          batch.kubernetes.io/job-name: rebalancer-29824560
          controller-uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
          job-name: rebalancer-29824560
      spec:
        containers:
        - image: registry.example.com/rebalance:2.3.1
          imagePullPolicy: IfNotPresent
          name: rebalance
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        priorityClassName: system-cluster-critical
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    ready: 0
    startTime: '2026-09-15T12:00:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-09-15T09:20:00Z'
    generation: 1
    name: rebalancer
    namespace: rebalance
    resourceVersion: '9279552'
    uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
  spec:
    concurrencyPolicy: Allow
    failedJobsHistoryLimit: 1
    jobTemplate:
      metadata: {}
      spec:
        template:
          metadata: {}
          spec:
            containers:
            - image: registry.example.com/rebalance:2.3.1
              imagePullPolicy: IfNotPresent
              name: rebalance
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            priorityClassName: system-cluster-critical
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: '*/30 * * * *'
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    active:
    - apiVersion: batch/v1
      kind: Job
      name: rebalancer-29824410
      namespace: rebalance
      resourceVersion: '9550418'
      uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
    - apiVersion: batch/v1
      kind: Job
      name: rebalancer-29824440
      namespace: rebalance
      resourceVersion: '9764973'
      uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
    - apiVersion: batch/v1
      kind: Job
      name: rebalancer-29824470
      namespace: rebalance
      resourceVersion: '9357019'
      uid: 344960b0-2a41-4343-b219-e61242520c3e
    - apiVersion: batch/v1
      kind: Job
      name: rebalancer-29824500
      namespace: rebalance
      resourceVersion: '9751209'
      uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
    - apiVersion: batch/v1
      kind: Job
      name: rebalancer-29824530
      namespace: rebalance
      resourceVersion: '9449000'
      uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
    - apiVersion: batch/v1
      kind: Job
      name: rebalancer-29824560
      namespace: rebalance
      resourceVersion: '9237228'
      uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
    lastScheduleTime: '2026-09-15T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: f996ba0aa304d78b508c6d00d37bc365
      kubernetes.io/config.source: file
    creationTimestamp: '2026-08-26T12:00:00Z'
    labels:
      component: kube-controller-manager
      tier: control-plane
    name: kube-controller-manager-cp-1
    namespace: kube-system
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: cp-1
      uid: df11c651-0bc0-41c3-8ccb-a0a2cf7ec090
    resourceVersion: '9734987'
    uid: ecbe45fd-d7fc-4c18-8951-0ee3cb5f9bc0
  spec:
    containers:
    - image: registry.example.com/kube-controller-manager:v1.34.2
      imagePullPolicy: IfNotPresent
      name: kube-controller-manager
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: cp-1
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:10Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:10Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://3960b971c1120993c93ea8ed4b18b3e24ff97b1ebf9d391e9f724d19a9e549cf
      image: registry.example.com/kube-controller-manager:v1.34.2
      imageID: registry.example.com/kube-controller-manager@sha256:9d86b56b42d55e05ad0925f7093977ae9d86b56b42d55e05ad0925f7093977ae
      lastState: {}
      name: kube-controller-manager
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-08-26T12:00:02Z'
    hostIP: 10.0.0.10
    hostIPs:
    - ip: 10.0.0.10
    phase: Running
    podIP: 10.244.1.109
    podIPs:
    - ip: 10.244.1.109
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 831ca364e5efc87b17cabaaf947766f3
      kubernetes.io/config.source: file
    creationTimestamp: '2026-08-26T12:00:00Z'
    labels:
      component: kube-scheduler
      tier: control-plane
    name: kube-scheduler-cp-1
    namespace: kube-system
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: cp-1
      uid: df11c651-0bc0-41c3-8ccb-a0a2cf7ec090
    resourceVersion: '9230554'
    uid: e70f7909-682e-46a0-b0e3-f104602cead2
  spec:
    containers:
    - image: registry.example.com/kube-scheduler:v1.34.2
      imagePullPolicy: IfNotPresent
      name: kube-scheduler
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostNetwork: true
    nodeName: cp-1
    preemptionPolicy: PreemptLowerPriority
    priority: 2000001000
    priorityClassName: system-node-critical
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:10Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:10Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-08-26T12:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://170a592e8ab0f3b21c383f11b1b5ff796c945cf633aba244395eb13f28c7af9b
      image: registry.example.com/kube-scheduler:v1.34.2
      imageID: registry.example.com/kube-scheduler@sha256:0059e0c9be615d9a9dfcbe1aafd2113b0059e0c9be615d9a9dfcbe1aafd2113b
      lastState: {}
      name: kube-scheduler
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-08-26T12:00:02Z'
    hostIP: 10.0.0.10
    hostIPs:
    - ip: 10.0.0.10
    phase: Running
    podIP: 10.244.1.116
    podIPs:
    - ip: 10.244.1.116
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  count: 156
  eventTime: null
  firstTimestamp: '2026-09-15T09:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: rebalancer-29824410
    namespace: rebalance
    resourceVersion: '9550418'
    uid: 184f1413-d2a0-46d0-a35f-dec1136ce4b1
  kind: Event
  lastTimestamp: '2026-09-15T11:59:35Z'
  message: 'Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical system-cluster-critical]}]'
  metadata:
    creationTimestamp: '2026-09-15T09:30:00Z'
    name: rebalancer-29824410.18d57492d0b1b053
    namespace: rebalance
    resourceVersion: '9357923'
    uid: 08387fb5-39dd-4571-a6cc-ceffdddd1c80
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 126
  eventTime: null
  firstTimestamp: '2026-09-15T10:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: rebalancer-29824440
    namespace: rebalance
    resourceVersion: '9764973'
    uid: 888ecf06-2d06-4f5e-b572-f1bfce8d5196
  kind: Event
  lastTimestamp: '2026-09-15T11:59:35Z'
  message: 'Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical system-cluster-critical]}]'
  metadata:
    creationTimestamp: '2026-09-15T10:00:00Z'
    name: rebalancer-29824440.18d57635ce13bb1d
    namespace: rebalance
    resourceVersion: '9543763'
    uid: faa73f58-bed8-473d-b4b9-3f0c0f87b5af
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 96
  eventTime: null
  firstTimestamp: '2026-09-15T10:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: rebalancer-29824470
    namespace: rebalance
    resourceVersion: '9357019'
    uid: 344960b0-2a41-4343-b219-e61242520c3e
  kind: Event
  lastTimestamp: '2026-09-15T11:59:35Z'
  message: 'Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical system-cluster-critical]}]'
  metadata:
    creationTimestamp: '2026-09-15T10:30:00Z'
    name: rebalancer-29824470.18d577d8d7c33842
    namespace: rebalance
    resourceVersion: '9164331'
    uid: 8aa4d6f7-c7ba-43c3-a3b3-08afdc1d0e8b
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 66
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: rebalancer-29824500
    namespace: rebalance
    resourceVersion: '9751209'
    uid: bd37d5a2-5f5f-4180-a6df-5053d13a91a7
  kind: Event
  lastTimestamp: '2026-09-15T11:59:35Z'
  message: 'Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical system-cluster-critical]}]'
  metadata:
    creationTimestamp: '2026-09-15T11:00:00Z'
    name: rebalancer-29824500.18d5797c04dafe6a
    namespace: rebalance
    resourceVersion: '9025661'
    uid: 64124763-ba44-4218-87ef-1d64288eff6c
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 36
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: rebalancer-29824530
    namespace: rebalance
    resourceVersion: '9449000'
    uid: 8955c033-e45f-4d31-b117-9e0e0ba66fc1
  kind: Event
  lastTimestamp: '2026-09-15T11:59:35Z'
  message: 'Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical system-cluster-critical]}]'
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: rebalancer-29824530.18d57b1f1bfb7f29
    namespace: rebalance
    resourceVersion: '9583105'
    uid: 94cb2c66-07a5-42e6-aaf9-cff7ed754dd7
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T12:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: rebalancer-29824560
    namespace: rebalance
    resourceVersion: '9237228'
    uid: 30397a01-7b7f-465e-b821-e8d9998a83c9
  kind: Event
  lastTimestamp: '2026-09-15T12:00:00Z'
  message: 'Error creating: insufficient quota to match these scopes: [{PriorityClass In [system-node-critical system-cluster-critical]}]'
  metadata:
    creationTimestamp: '2026-09-15T12:00:00Z'
    name: rebalancer-29824560.18d57cc247cb25f7
    namespace: rebalance
    resourceVersion: '9480756'
    uid: 19c5d30e-1327-409c-b35a-5ea28ab56084
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: rebalancer
    namespace: rebalance
    resourceVersion: '9279552'
    uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: Created job rebalancer-29824530
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: rebalancer.18d57b1f0d81140b
    namespace: rebalance
    resourceVersion: '9154259'
    uid: 5b963810-e944-48bc-b7e0-8d33921d60cd
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T12:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: rebalancer
    namespace: rebalance
    resourceVersion: '9279552'
    uid: 7aeb28cb-0d42-4fe2-aa11-daa99146927e
  kind: Event
  lastTimestamp: '2026-09-15T12:00:00Z'
  message: Created job rebalancer-29824560
  metadata:
    creationTimestamp: '2026-09-15T12:00:00Z'
    name: rebalancer.18d57cc24a59db5a
    namespace: rebalance
    resourceVersion: '9472027'
    uid: d0750686-8bd4-4f4f-8345-54ebd38a4ff8
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    labels:
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: cp-1
      kubernetes.io/os: linux
      node-role.kubernetes.io/control-plane: ''
    name: cp-1
    resourceVersion: '9047555'
    uid: df11c651-0bc0-41c3-8ccb-a0a2cf7ec090
  spec:
    taints:
    - effect: NoSchedule
      key: node-role.kubernetes.io/control-plane
  status:
    addresses:
    - address: 10.0.0.10
      type: InternalIP
    - address: cp-1
      type: Hostname
    allocatable:
      cpu: '8'
      ephemeral-storage: 101430960Ki
      memory: 32768000Ki
      pods: '110'
    capacity:
      cpu: '8'
      ephemeral-storage: 101430960Ki
      memory: 32768000Ki
      pods: '110'
    conditions:
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: 'False'
      type: MemoryPressure
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: 'False'
      type: DiskPressure
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: 'False'
      type: PIDPressure
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet is posting ready status
      reason: KubeletReady
      status: 'True'
      type: Ready
    nodeInfo:
      architecture: amd64
      containerRuntimeVersion: containerd://2.1.4
      kubeletVersion: v1.34.2
      operatingSystem: linux
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    labels:
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-a
      kubernetes.io/os: linux
    name: node-a
    resourceVersion: '9861232'
    uid: d978f21c-79bb-46af-9ff9-fe87d2a31f45
  spec: {}
  status:
    addresses:
    - address: 10.0.0.11
      type: InternalIP
    - address: node-a
      type: Hostname
    allocatable:
      cpu: '8'
      ephemeral-storage: 101430960Ki
      memory: 32768000Ki
      pods: '110'
    capacity:
      cpu: '8'
      ephemeral-storage: 101430960Ki
      memory: 32768000Ki
      pods: '110'
    conditions:
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: 'False'
      type: MemoryPressure
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: 'False'
      type: DiskPressure
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: 'False'
      type: PIDPressure
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet is posting ready status
      reason: KubeletReady
      status: 'True'
      type: Ready
    nodeInfo:
      architecture: amd64
      containerRuntimeVersion: containerd://2.1.4
      kubeletVersion: v1.34.2
      operatingSystem: linux
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    labels:
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-b
      kubernetes.io/os: linux
    name: node-b
    resourceVersion: '9790653'
    uid: 54faa9b7-0873-42cc-a99f-cea994858b11
  spec: {}
  status:
    addresses:
    - address: 10.0.0.12
      type: InternalIP
    - address: node-b
      type: Hostname
    allocatable:
      cpu: '8'
      ephemeral-storage: 101430960Ki
      memory: 32768000Ki
      pods: '110'
    capacity:
      cpu: '8'
      ephemeral-storage: 101430960Ki
      memory: 32768000Ki
      pods: '110'
    conditions:
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: 'False'
      type: MemoryPressure
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: 'False'
      type: DiskPressure
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: 'False'
      type: PIDPressure
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-06-17T12:00:00Z'
      message: kubelet is posting ready status
      reason: KubeletReady
      status: 'True'
      type: Ready
    nodeInfo:
      architecture: amd64
      containerRuntimeVersion: containerd://2.1.4
      kubeletVersion: v1.34.2
      operatingSystem: linux
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: cp-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: cp-1
      uid: df11c651-0bc0-41c3-8ccb-a0a2cf7ec090
    resourceVersion: '9530252'
    uid: 5218a18a-01cc-4d49-abc8-9430aa8bc2c4
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.580738Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: node-a
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: node-a
      uid: d978f21c-79bb-46af-9ff9-fe87d2a31f45
    resourceVersion: '9637842'
    uid: 501dcc32-3dea-454c-a6e6-6f459219df43
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.000698Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: node-b
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: node-b
      uid: 54faa9b7-0873-42cc-a99f-cea994858b11
    resourceVersion: '9698579'
    uid: d8d464e4-8c76-4a4b-8565-7ce6f4fd549a
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.974849Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9213961'
    uid: 166f2a73-5d84-4357-bcbb-70fe2d946e4c
  spec:
    acquireTime: '2026-08-26T12:00:20.977440Z'
    holderIdentity: cp-1_d801a0da-8114-426c-95ca-e738ecd5f0ea
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.859170Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9599808'
    uid: a1950fcf-6592-48e3-93c8-7cabdea9dc60
  spec:
    acquireTime: '2026-08-26T12:00:20.057880Z'
    holderIdentity: cp-1_08ccea43-e7be-49a8-a6cd-1b963d9fbf7b
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.077838Z'
kind: List
metadata:
  resourceVersion: ''
