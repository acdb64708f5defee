apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-15T11:18:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
      batch.kubernetes.io/job-name: seed-data
      controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
      job-name: seed-data
    name: seed-data
    namespace: default
    resourceVersion: '9476003'
    uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
  spec:
    backoffLimit: 20
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
          batch.kubernetes.io/job-name: seed-data
          controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
          job-name: seed-data
      spec:
        containers:
        - image: registry.example.com/seed:2.3.1
          imagePullPolicy: IfNotPresent
          name: seed
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        initContainers:
        - command:
          - /usr/bin/setpu
          image: registry.example.com/setup:2.3.1
          imagePullPolicy: IfNotPresent
          name: setup
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-15T11:18:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:18:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: seed-data-
    labels:
      batch.kubernetes.io/controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
      batch.kubernetes.io/job-name: seed-data
      controller-uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
      job-name: seed-data
    name: seed-data-cqbsh
    namespace: default
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: seed-data
      uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
    resourceVersion: '9017140'
    uid: a812349f-f635-456f-9c26-2f4f31cff67e
  spec:
    containers:
    - image: registry.example.com/seed:2.3.1
      imagePullPolicy: IfNotPresent
      name: seed
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-lcqfc
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    initContainers:
    - command:
      - /usr/bin/setpu
      image: registry.example.com/setup:2.3.1
      imagePullPolicy: IfNotPresent
      name: setup
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-lcqfc
        readOnly: true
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
    - name: kube-api-access-lcqfc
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
      lastTransitionTime: '2026-09-15T11:18:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:18:00Z'
      message: 'containers with incomplete status: [setup]'
      reason: ContainersNotInitialized
      status: 'False'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:18:00Z'
      message: 'containers with unready status: [seed]'
      reason: ContainersNotReady
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:18:00Z'
      message: 'containers with unready status: [seed]'
      reason: ContainersNotReady
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:18:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - image: registry.example.com/seed:2.3.1
      imageID: ''
      lastState: {}
      name: seed
      ready: false
      restartCount: 0
      started: false
      state:
        waiting:
          reason: PodInitializing
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    initContainerStatuses:
    - containerID: containerd://1621819b30f4abe8331fc9edce24703584230c314b70f00bc97d9e099d03323f
      image: registry.example.com/setup:2.3.1
      imageID: registry.example.com/setup@sha256:f0aafc62dd7504cd29a93237be8eb58d748638ffa1ac660c81d45bd2bbb8dc4b
      lastState:
        terminated:
          containerID: containerd://1621819b30f4abe8331fc9edce24703584230c314b70f00bc97d9e099d03323f
          exitCode: 128
          finishedAt: '2026-09-15T11:59:10Z'
          message: 'failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: exec: "/usr/bin/setpu":
            stat /usr/bin/setpu: no such file or directory'
          reason: StartError
          startedAt: '1970-01-01T00:00:00Z'
      name: setup
      ready: false
      restartCount: 13
      started: false
      state:
        waiting:
          message: back-off 5m0s restarting failed container=setup pod=seed-data-cqbsh_default(a812349f-f635-456f-9c26-2f4f31cff67e)
          reason: CrashLoopBackOff
    phase: Pending
    podIP: 10.244.1.194
    podIPs:
    - ip: 10.244.1.194
    qosClass: BestEffort
    startTime: '2026-09-15T11:18:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: ace83912331f1a927420d38a82599297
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
      uid: 7ac486e5-69bc-4b2b-bfeb-91f6f80757a8
    resourceVersion: '9052264'
    uid: 6f975fb2-4006-466c-b437-2be6640f5e4b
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
    - containerID: containerd://1af6c59d14895aff2329bd104e347e0ce5b559aff202066b21ec7aca1b37c045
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
    podIP: 10.244.1.58
    podIPs:
    - ip: 10.244.1.58
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: c38a481de245a8a6e181a7e6490f1d13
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
      uid: 7ac486e5-69bc-4b2b-bfeb-91f6f80757a8
    resourceVersion: '9220721'
    uid: 92a8300d-3499-4d75-9a44-793b9f9001ad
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
    - containerID: containerd://20bca3208c731b8900c687dca9dd7cae6e6d88a7a1ef842d29082f8c6bd86ad6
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
    podIP: 10.244.1.193
    podIPs:
    - ip: 10.244.1.193
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:18:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: seed-data-cqbsh
    namespace: default
    resourceVersion: '9017140'
    uid: a812349f-f635-456f-9c26-2f4f31cff67e
  kind: Event
  lastTimestamp: '2026-09-15T11:18:00Z'
  message: Successfully assigned default/seed-data-cqbsh to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:18:00Z'
    name: seed-data-cqbsh.18d57a77619a6c16
    namespace: default
    resourceVersion: '9873428'
    uid: ffead41b-6fca-40fd-8f16-b17ebe77433c
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 6
  eventTime: null
  firstTimestamp: '2026-09-15T11:18:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{setup}
    kind: Pod
    name: seed-data-cqbsh
    namespace: default
    resourceVersion: '9017140'
    uid: a812349f-f635-456f-9c26-2f4f31cff67e
  kind: Event
  lastTimestamp: '2026-09-15T11:21:00Z'
  message: 'Error: failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: exec: "/usr/bin/setpu":
    stat /usr/bin/setpu: no such file or directory'
  metadata:
    creationTimestamp: '2026-09-15T11:18:02Z'
    name: seed-data-cqbsh.18d57a77db4a04a5
    namespace: default
    resourceVersion: '9606831'
    uid: c11567be-6124-4dbb-9fdb-b918d6deaae4
  reason: Failed
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Warning
- apiVersion: v1
  count: 190
  eventTime: null
  firstTimestamp: '2026-09-15T11:18:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{setup}
    kind: Pod
    name: seed-data-cqbsh
    namespace: default
    resourceVersion: '9017140'
    uid: a812349f-f635-456f-9c26-2f4f31cff67e
  kind: Event
  lastTimestamp: '2026-09-15T11:59:25Z'
  message: Back-off restarting failed container setup in pod seed-data-cqbsh_default(a812349f-f635-456f-9c26-2f4f31cff67e)
  metadata:
    creationTimestamp: '2026-09-15T11:18:04Z'
    name: seed-data-cqbsh.18d57a787cdfe367
    namespace: default
    resourceVersion: '9817426'
    uid: 978cab67-5711-4844-b71e-bb7b33f0aa49
  reason: BackOff
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:18:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: seed-data
    namespace: default
    resourceVersion: '9476003'
    uid: 2b27b822-6284-46ec-8c7c-29cf416dbf76
  kind: Event
  lastTimestamp: '2026-09-15T11:18:00Z'
  message: 'Created pod: seed-data-cqbsh'
  metadata:
    creationTimestamp: '2026-09-15T11:18:00Z'
    name: seed-data.18d57a77614db038
    namespace: default
    resourceVersion: '9217396'
    uid: 35d64392-ec51-447c-af56-785e3d57de22
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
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
    resourceVersion: '9665407'
    uid: 7ac486e5-69bc-4b2b-bfeb-91f6f80757a8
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
    resourceVersion: '9878652'
    uid: 5fbe8ca1-2ad2-49e8-9dd2-5e5495b0447d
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
    resourceVersion: '9156743'
    uid: 3c7295b1-ed5d-464a-bc99-8c179da48b24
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
      uid: 7ac486e5-69bc-4b2b-bfeb-91f6f80757a8
    resourceVersion: '9861593'
    uid: a9bcb687-e67b-4926-9dc0-d163f6e274f6
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.317299Z'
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
      uid: 5fbe8ca1-2ad2-49e8-9dd2-5e5495b0447d
    resourceVersion: '9058460'
    uid: 50f9a4c7-b28a-42a5-8130-e6c495260e5f
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.555951Z'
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
      uid: 3c7295b1-ed5d-464a-bc99-8c179da48b24
    resourceVersion: '9311459'
    uid: 7f536ffc-8284-404a-a95a-14df7ef08b22
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.616646Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9424666'
    uid: 84402aa0-dd34-4059-82b5-b881b371d89e
  spec:
    acquireTime: '2026-08-26T12:00:20.951625Z'
    holderIdentity: cp-1_7f9fd972-10d8-45df-8eef-5f7913898063
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.381076Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9252037'
    uid: 027233db-b144-4498-91aa-335e0fc87cc8
  spec:
    acquireTime: '2026-08-26T12:00:20.196824Z'
    holderIdentity: cp-1_39dab0e7-cf96-4527-b35b-fc5b0c3dff03
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.753792Z'
kind: List
metadata:
  resourceVersion: ''
