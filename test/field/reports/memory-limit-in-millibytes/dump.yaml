apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T10:40:00Z'
    creationTimestamp: '2026-09-15T10:40:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
      batch.kubernetes.io/job-name: greeter-29824480
      controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
      job-name: greeter-29824480
    name: greeter-29824480
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: greeter
      uid: 2cd99d57-428e-45ad-980b-f677c0fd0f4a
    resourceVersion: '9281701'
    uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
          batch.kubernetes.io/job-name: greeter-29824480
          controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
          job-name: greeter-29824480
      spec:
        containers:
        - image: registry.example.com/greet:2.3.1
          imagePullPolicy: IfNotPresent
          name: greet
          resources:
            limits:
              memory: 500m
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-15T10:40:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-09-15T10:20:00Z'
    generation: 1
    name: greeter
    namespace: default
    resourceVersion: '9763546'
    uid: 2cd99d57-428e-45ad-980b-f677c0fd0f4a
  spec:
    concurrencyPolicy: Forbid
    failedJobsHistoryLimit: 1
    jobTemplate:
      metadata: {}
      spec:
        template:
          metadata: {}
          spec:
            containers:
            - image: registry.example.com/greet:2.3.1
              imagePullPolicy: IfNotPresent
              name: greet
              resources:
                limits:
                  memory: 500m
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: OnFailure
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: 40 * * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    active:
    - apiVersion: batch/v1
      kind: Job
      name: greeter-29824480
      namespace: default
      resourceVersion: '9281701'
      uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
    lastScheduleTime: '2026-09-15T10:40:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T10:40:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: greeter-29824480-
    labels:
      batch.kubernetes.io/controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
      batch.kubernetes.io/job-name: greeter-29824480
      controller-uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
      job-name: greeter-29824480
    name: greeter-29824480-pdmft
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: greeter-29824480
      uid: 9c9eef67-87ce-4a83-a4e6-98ebbffa51fc
    resourceVersion: '9649726'
    uid: b2d03086-ec4d-4181-aa60-3f528129ea15
  spec:
    containers:
    - image: registry.example.com/greet:2.3.1
      imagePullPolicy: IfNotPresent
      name: greet
      resources:
        limits:
          memory: 500m
        requests:
          memory: 500m
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-hslwq
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
    schedulerName: default-scheduler
    securityContext: {}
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
    - name: kube-api-access-hslwq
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
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:40:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:40:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:40:00Z'
      message: 'containers with unready status: [greet]'
      reason: ContainersNotReady
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:40:00Z'
      message: 'containers with unready status: [greet]'
      reason: ContainersNotReady
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:40:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - image: registry.example.com/greet:2.3.1
      imageID: ''
      lastState: {}
      name: greet
      ready: false
      restartCount: 0
      started: false
      state:
        waiting:
          reason: ContainerCreating
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Pending
    qosClass: Burstable
    startTime: '2026-09-15T10:40:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 990e3ab9c026d5365f621ee70d136145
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
      uid: b49bbb8c-29ac-4215-badf-92dcdab0b4c3
    resourceVersion: '9229858'
    uid: d80e75c6-b451-4951-8e23-a1be57f4d834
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
    - containerID: containerd://3a5aa51273fa667a2b90b2bda22562fa92ecdfaeeff55904e073c38eda6a62c5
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
    podIP: 10.244.1.98
    podIPs:
    - ip: 10.244.1.98
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 312445197cb079a5d8da157bc186947b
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
      uid: b49bbb8c-29ac-4215-badf-92dcdab0b4c3
    resourceVersion: '9495024'
    uid: 0b771358-e73b-4768-b4ab-9bafc1f0b6ab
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
    - containerID: containerd://d87977223af0fc603f7a31883e68dd736119d533fe09a7ae973744c25e6a18f0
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
    podIP: 10.244.1.112
    podIPs:
    - ip: 10.244.1.112
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  count: 350
  eventTime: null
  firstTimestamp: '2026-09-15T10:42:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: greeter-29824480-pdmft
    namespace: default
    resourceVersion: '9649726'
    uid: b2d03086-ec4d-4181-aa60-3f528129ea15
  kind: Event
  lastTimestamp: '2026-09-15T11:59:15Z'
  message: '(combined from similar events): Failed to create pod sandbox: rpc error: code = Unknown desc = failed to start sandbox "8bbd986b7f70f792d7245c0a73a23975083dd26d88d4faaabc0f3962a239065a": failed
    to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: container init was OOM-killed (memory limit too low?)'
  metadata:
    creationTimestamp: '2026-09-15T10:42:00Z'
    name: greeter-29824480-pdmft.18d578808ca9d067
    namespace: default
    resourceVersion: '9880860'
    uid: 232c4d62-a82f-4e9d-9b82-7e7e1daf7b13
  reason: FailedCreatePodSandBox
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:40:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: greeter
    namespace: default
    resourceVersion: '9763546'
    uid: 2cd99d57-428e-45ad-980b-f677c0fd0f4a
  kind: Event
  lastTimestamp: '2026-09-15T11:40:00Z'
  message: Not starting job because prior execution is running and concurrency policy is Forbid
  metadata:
    creationTimestamp: '2026-09-15T11:40:00Z'
    name: greeter.18d57baac973a48c
    namespace: default
    resourceVersion: '9275051'
    uid: 5b1d85ff-37ac-4630-aefe-d26b9d70a3e7
  reason: JobAlreadyActive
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
    resourceVersion: '9528710'
    uid: b49bbb8c-29ac-4215-badf-92dcdab0b4c3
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
    resourceVersion: '9389561'
    uid: ae3b5d0d-9b31-4645-b86c-1439e50d03fb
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
    resourceVersion: '9202460'
    uid: 0f57d6cd-8227-49cd-8a54-5fc24afdd9b2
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
      uid: b49bbb8c-29ac-4215-badf-92dcdab0b4c3
    resourceVersion: '9338289'
    uid: 98381842-3082-4615-8734-4d4f2acf1f09
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.735613Z'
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
      uid: ae3b5d0d-9b31-4645-b86c-1439e50d03fb
    resourceVersion: '9129133'
    uid: a769cf4d-15c6-4778-9364-e94c34533eee
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.992803Z'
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
      uid: 0f57d6cd-8227-49cd-8a54-5fc24afdd9b2
    resourceVersion: '9155315'
    uid: aaf01a0a-f312-4c27-a607-aba6a05498a6
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.308115Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9697701'
    uid: 3cfba8ba-d3be-41ee-8e4b-5421d41e1dd0
  spec:
    acquireTime: '2026-08-26T12:00:20.169757Z'
    holderIdentity: cp-1_210435c2-f603-48fa-8b0e-691ab70a4656
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.410345Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9462154'
    uid: b656227e-8c8e-40bb-9559-5ced0bb5ed1c
  spec:
    acquireTime: '2026-08-26T12:00:20.945142Z'
    holderIdentity: cp-1_643f215a-7e6e-4e6e-8c3d-4800ca04ea56
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.433982Z'
kind: List
metadata:
  resourceVersion: ''
