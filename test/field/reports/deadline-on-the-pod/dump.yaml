apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-15T11:32:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      batch.kubernetes.io/job-name: compact-logs
      controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      job-name: compact-logs
    name: compact-logs
    namespace: batch
    resourceVersion: '9613309'
    uid: 06260223-fa9b-463b-adb4-4df7e2704a13
  spec:
    backoffLimit: 3
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
          batch.kubernetes.io/job-name: compact-logs
          controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
          job-name: compact-logs
      spec:
        activeDeadlineSeconds: 300
        containers:
        - image: registry.example.com/compact:2.3.1
          imagePullPolicy: IfNotPresent
          name: compact
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: '2026-09-15T11:55:26Z'
      lastTransitionTime: '2026-09-15T11:55:26Z'
      message: Job has reached the specified backoff limit
      reason: BackoffLimitExceeded
      status: 'True'
      type: FailureTarget
    - lastProbeTime: '2026-09-15T11:55:26Z'
      lastTransitionTime: '2026-09-15T11:55:26Z'
      message: Job has reached the specified backoff limit
      reason: BackoffLimitExceeded
      status: 'True'
      type: Failed
    failed: 4
    ready: 0
    startTime: '2026-09-15T11:32:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:49:52Z'
    generateName: compact-logs-
    labels:
      batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      batch.kubernetes.io/job-name: compact-logs
      controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      job-name: compact-logs
    name: compact-logs-74sdn
    namespace: batch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: compact-logs
      uid: 06260223-fa9b-463b-adb4-4df7e2704a13
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  spec:
    activeDeadlineSeconds: 300
    containers:
    - image: registry.example.com/compact:2.3.1
      imagePullPolicy: IfNotPresent
      name: compact
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-qddqw
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-qddqw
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
      lastTransitionTime: '2026-09-15T11:55:24Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:49:52Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:55:24Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:55:24Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:49:52Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://e1f705030760a429664df082fe46b7f9b5581bae4c10f68e6a16d70d3be154d0
      image: registry.example.com/compact:2.3.1
      imageID: registry.example.com/compact@sha256:b398416db4605e639b4e14a579e3bb93b398416db4605e639b4e14a579e3bb93
      lastState: {}
      name: compact
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://e1f705030760a429664df082fe46b7f9b5581bae4c10f68e6a16d70d3be154d0
          exitCode: 137
          finishedAt: '2026-09-15T11:55:23Z'
          reason: Error
          startedAt: '2026-09-15T11:49:54Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    message: Pod was active on the node longer than the specified deadline
    phase: Failed
    podIP: 10.244.1.76
    podIPs:
    - ip: 10.244.1.76
    qosClass: BestEffort
    reason: DeadlineExceeded
    startTime: '2026-09-15T11:49:52Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:43:38Z'
    generateName: compact-logs-
    labels:
      batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      batch.kubernetes.io/job-name: compact-logs
      controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      job-name: compact-logs
    name: compact-logs-cvfht
    namespace: batch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: compact-logs
      uid: 06260223-fa9b-463b-adb4-4df7e2704a13
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  spec:
    activeDeadlineSeconds: 300
    containers:
    - image: registry.example.com/compact:2.3.1
      imagePullPolicy: IfNotPresent
      name: compact
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-627k5
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-627k5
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
      lastTransitionTime: '2026-09-15T11:49:10Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:43:38Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:49:10Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:49:10Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:43:38Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://902c7094458ee38adac4af554d404f346e2969ef0e14f4a763598c077be33b95
      image: registry.example.com/compact:2.3.1
      imageID: registry.example.com/compact@sha256:b398416db4605e639b4e14a579e3bb93b398416db4605e639b4e14a579e3bb93
      lastState: {}
      name: compact
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://902c7094458ee38adac4af554d404f346e2969ef0e14f4a763598c077be33b95
          exitCode: 137
          finishedAt: '2026-09-15T11:49:09Z'
          reason: Error
          startedAt: '2026-09-15T11:43:40Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    message: Pod was active on the node longer than the specified deadline
    phase: Failed
    podIP: 10.244.1.9
    podIPs:
    - ip: 10.244.1.9
    qosClass: BestEffort
    reason: DeadlineExceeded
    startTime: '2026-09-15T11:43:38Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:32:00Z'
    generateName: compact-logs-
    labels:
      batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      batch.kubernetes.io/job-name: compact-logs
      controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      job-name: compact-logs
    name: compact-logs-dk688
    namespace: batch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: compact-logs
      uid: 06260223-fa9b-463b-adb4-4df7e2704a13
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  spec:
    activeDeadlineSeconds: 300
    containers:
    - image: registry.example.com/compact:2.3.1
      imagePullPolicy: IfNotPresent
      name: compact
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-t669h
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-t669h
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
      lastTransitionTime: '2026-09-15T11:37:32Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:32:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:37:32Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:37:32Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:32:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://100e09c53691e76b0f31375f02002321852a1c45f2be17db7b7a41eacdfc7b06
      image: registry.example.com/compact:2.3.1
      imageID: registry.example.com/compact@sha256:b398416db4605e639b4e14a579e3bb93b398416db4605e639b4e14a579e3bb93
      lastState: {}
      name: compact
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://100e09c53691e76b0f31375f02002321852a1c45f2be17db7b7a41eacdfc7b06
          exitCode: 137
          finishedAt: '2026-09-15T11:37:31Z'
          reason: Error
          startedAt: '2026-09-15T11:32:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    message: Pod was active on the node longer than the specified deadline
    phase: Failed
    podIP: 10.244.1.196
    podIPs:
    - ip: 10.244.1.196
    qosClass: BestEffort
    reason: DeadlineExceeded
    startTime: '2026-09-15T11:32:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:37:44Z'
    generateName: compact-logs-
    labels:
      batch.kubernetes.io/controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      batch.kubernetes.io/job-name: compact-logs
      controller-uid: 06260223-fa9b-463b-adb4-4df7e2704a13
      job-name: compact-logs
    name: compact-logs-zrx2g
    namespace: batch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: compact-logs
      uid: 06260223-fa9b-463b-adb4-4df7e2704a13
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  spec:
    activeDeadlineSeconds: 300
    containers:
    - image: registry.example.com/compact:2.3.1
      imagePullPolicy: IfNotPresent
      name: compact
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-4pq6d
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-a
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-4pq6d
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
      lastTransitionTime: '2026-09-15T11:43:16Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:37:44Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:43:16Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:43:16Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:37:44Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://27e27d3312b5d1f99fc1bc93f83ef91f6687749deccd3017196d8d6fd5f0600f
      image: registry.example.com/compact:2.3.1
      imageID: registry.example.com/compact@sha256:b398416db4605e639b4e14a579e3bb93b398416db4605e639b4e14a579e3bb93
      lastState: {}
      name: compact
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://27e27d3312b5d1f99fc1bc93f83ef91f6687749deccd3017196d8d6fd5f0600f
          exitCode: 137
          finishedAt: '2026-09-15T11:43:15Z'
          reason: Error
          startedAt: '2026-09-15T11:37:46Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    message: Pod was active on the node longer than the specified deadline
    phase: Failed
    podIP: 10.244.1.247
    podIPs:
    - ip: 10.244.1.247
    qosClass: BestEffort
    reason: DeadlineExceeded
    startTime: '2026-09-15T11:37:44Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: c828f303467ab47f8e35ce81a7f74afa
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
      uid: cd18489c-e2be-464d-9b42-ad8441eeca0b
    resourceVersion: '9453070'
    uid: 8cdb43c1-5e5c-4047-b295-2d23f9483045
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
    - containerID: containerd://843b4fa2c63215a8d5c147c7d0d94014d4f8eebc68b0a96fa084471ebc23430e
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
    podIP: 10.244.1.211
    podIPs:
    - ip: 10.244.1.211
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: fbe2cc7b5489c167d5cf4f10ca31a2c5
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
      uid: cd18489c-e2be-464d-9b42-ad8441eeca0b
    resourceVersion: '9183903'
    uid: f398762c-3181-4403-9ab3-ffc2531de172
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
    - containerID: containerd://62267185ea5d2249eecffdfd69f7e1c44f580fab96bfbed438e7023ef1bbf51b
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
    podIP: 10.244.1.168
    podIPs:
    - ip: 10.244.1.168
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:49:52Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-74sdn
    namespace: batch
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  kind: Event
  lastTimestamp: '2026-09-15T11:49:52Z'
  message: Successfully assigned batch/compact-logs-74sdn to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:49:52Z'
    name: compact-logs-74sdn.18d57c349e96b6da
    namespace: batch
    resourceVersion: '9082142'
    uid: 6f9ccd47-7bad-4727-a59c-5e94c7c7efb5
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:49:54Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-74sdn
    namespace: batch
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  kind: Event
  lastTimestamp: '2026-09-15T11:49:54Z'
  message: 'Created container: compact'
  metadata:
    creationTimestamp: '2026-09-15T11:49:54Z'
    name: compact-logs-74sdn.18d57c351cd5c68e
    namespace: batch
    resourceVersion: '9150381'
    uid: e9676168-9ca5-4bbd-883b-0d78f3927092
  reason: Created
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:49:54Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-74sdn
    namespace: batch
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  kind: Event
  lastTimestamp: '2026-09-15T11:49:54Z'
  message: Started container compact
  metadata:
    creationTimestamp: '2026-09-15T11:49:54Z'
    name: compact-logs-74sdn.18d57c3525df78a8
    namespace: batch
    resourceVersion: '9264055'
    uid: 41236f1a-2eba-465b-94ad-ebe567f6b25f
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:49:54Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-74sdn
    namespace: batch
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  kind: Event
  lastTimestamp: '2026-09-15T11:49:54Z'
  message: Container image "registry.example.com/compact:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:49:54Z'
    name: compact-logs-74sdn.18d57c352b1f6cc7
    namespace: batch
    resourceVersion: '9456096'
    uid: 8bdd0bca-4d4a-4a05-b344-3fc7bb221a8a
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:54:52Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-74sdn
    namespace: batch
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  kind: Event
  lastTimestamp: '2026-09-15T11:54:52Z'
  message: Pod was active on the node longer than the specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:54:52Z'
    name: compact-logs-74sdn.18d57c7a849aebda
    namespace: batch
    resourceVersion: '9580272'
    uid: f9a013b9-7ffd-4d49-874c-01c979773a1e
  reason: DeadlineExceeded
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:54:52Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-74sdn
    namespace: batch
    resourceVersion: '9475854'
    uid: e2bc19ec-ffcd-4410-8142-bac13e935ccb
  kind: Event
  lastTimestamp: '2026-09-15T11:54:52Z'
  message: Stopping container compact
  metadata:
    creationTimestamp: '2026-09-15T11:54:52Z'
    name: compact-logs-74sdn.18d57c7a8ba1ddc2
    namespace: batch
    resourceVersion: '9137352'
    uid: 3757d371-a336-4c41-9747-f1fc882b5c4d
  reason: Killing
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:38Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-cvfht
    namespace: batch
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  kind: Event
  lastTimestamp: '2026-09-15T11:43:38Z'
  message: Successfully assigned batch/compact-logs-cvfht to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:43:38Z'
    name: compact-logs-cvfht.18d57bdd75286216
    namespace: batch
    resourceVersion: '9791290'
    uid: 893d49bc-8638-48a3-b572-5c3d71c4803d
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:40Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-cvfht
    namespace: batch
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  kind: Event
  lastTimestamp: '2026-09-15T11:43:40Z'
  message: Started container compact
  metadata:
    creationTimestamp: '2026-09-15T11:43:40Z'
    name: compact-logs-cvfht.18d57bde0680e449
    namespace: batch
    resourceVersion: '9440100'
    uid: 469962f9-52ef-450f-9360-8d32f979d9ed
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:40Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-cvfht
    namespace: batch
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  kind: Event
  lastTimestamp: '2026-09-15T11:43:40Z'
  message: 'Created container: compact'
  metadata:
    creationTimestamp: '2026-09-15T11:43:40Z'
    name: compact-logs-cvfht.18d57bde15f87d98
    namespace: batch
    resourceVersion: '9825357'
    uid: 13921edb-0709-4bd7-b949-40e7bae09896
  reason: Created
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:40Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-cvfht
    namespace: batch
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  kind: Event
  lastTimestamp: '2026-09-15T11:43:40Z'
  message: Container image "registry.example.com/compact:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:43:40Z'
    name: compact-logs-cvfht.18d57bde1b0d0bde
    namespace: batch
    resourceVersion: '9047575'
    uid: 114e6249-8420-4343-a6f9-724f8c6ec85e
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:48:38Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-cvfht
    namespace: batch
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  kind: Event
  lastTimestamp: '2026-09-15T11:48:38Z'
  message: Stopping container compact
  metadata:
    creationTimestamp: '2026-09-15T11:48:38Z'
    name: compact-logs-cvfht.18d57c236199d842
    namespace: batch
    resourceVersion: '9294818'
    uid: ac780903-bf31-487c-8243-2ce78fcb15d0
  reason: Killing
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:48:38Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-cvfht
    namespace: batch
    resourceVersion: '9818843'
    uid: e092cf93-4176-463c-98e9-1cec48c743d1
  kind: Event
  lastTimestamp: '2026-09-15T11:48:38Z'
  message: Pod was active on the node longer than the specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:48:38Z'
    name: compact-logs-cvfht.18d57c2377d4e8db
    namespace: batch
    resourceVersion: '9277074'
    uid: 56441131-0ece-40e0-9218-59f68b9846d7
  reason: DeadlineExceeded
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-dk688
    namespace: batch
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  kind: Event
  lastTimestamp: '2026-09-15T11:32:00Z'
  message: Successfully assigned batch/compact-logs-dk688 to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:32:00Z'
    name: compact-logs-dk688.18d57b3b21fb260d
    namespace: batch
    resourceVersion: '9724880'
    uid: e2282873-19a8-46b4-821d-0f8d80ed77a4
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-dk688
    namespace: batch
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  kind: Event
  lastTimestamp: '2026-09-15T11:32:02Z'
  message: Container image "registry.example.com/compact:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:32:02Z'
    name: compact-logs-dk688.18d57b3b7fc179fb
    namespace: batch
    resourceVersion: '9286780'
    uid: 535f412d-48e9-46dd-9bd0-baaf23b3f0b2
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-dk688
    namespace: batch
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  kind: Event
  lastTimestamp: '2026-09-15T11:32:02Z'
  message: Started container compact
  metadata:
    creationTimestamp: '2026-09-15T11:32:02Z'
    name: compact-logs-dk688.18d57b3b894985cd
    namespace: batch
    resourceVersion: '9553263'
    uid: 75e85396-4ed6-4d99-851d-1a8a20ef2333
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-dk688
    namespace: batch
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  kind: Event
  lastTimestamp: '2026-09-15T11:32:02Z'
  message: 'Created container: compact'
  metadata:
    creationTimestamp: '2026-09-15T11:32:02Z'
    name: compact-logs-dk688.18d57b3b9037179c
    namespace: batch
    resourceVersion: '9106626'
    uid: c2694a3e-8d0e-44b7-962f-e9474ee6a0a8
  reason: Created
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-dk688
    namespace: batch
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  kind: Event
  lastTimestamp: '2026-09-15T11:37:00Z'
  message: Pod was active on the node longer than the specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:37:00Z'
    name: compact-logs-dk688.18d57b80d3aa4df4
    namespace: batch
    resourceVersion: '9407419'
    uid: c8b314ea-d2c6-4eb4-984d-0418b4d0d3be
  reason: DeadlineExceeded
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:00Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-dk688
    namespace: batch
    resourceVersion: '9814950'
    uid: 2b1a33c6-3846-471b-9fb0-1e296de80865
  kind: Event
  lastTimestamp: '2026-09-15T11:37:00Z'
  message: Stopping container compact
  metadata:
    creationTimestamp: '2026-09-15T11:37:00Z'
    name: compact-logs-dk688.18d57b80e0268ca8
    namespace: batch
    resourceVersion: '9260660'
    uid: 2ac42468-0627-480e-8521-489acc9cc5a3
  reason: Killing
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:44Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-zrx2g
    namespace: batch
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  kind: Event
  lastTimestamp: '2026-09-15T11:37:44Z'
  message: Successfully assigned batch/compact-logs-zrx2g to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:37:44Z'
    name: compact-logs-zrx2g.18d57b8b22c3a089
    namespace: batch
    resourceVersion: '9474860'
    uid: 8da87de8-d5c5-45de-9f7d-6140560fec34
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:46Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-zrx2g
    namespace: batch
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  kind: Event
  lastTimestamp: '2026-09-15T11:37:46Z'
  message: Started container compact
  metadata:
    creationTimestamp: '2026-09-15T11:37:46Z'
    name: compact-logs-zrx2g.18d57b8b8b0ef0e4
    namespace: batch
    resourceVersion: '9782102'
    uid: ff96373f-0fa9-41ba-abdf-54f52eb17e13
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:46Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-zrx2g
    namespace: batch
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  kind: Event
  lastTimestamp: '2026-09-15T11:37:46Z'
  message: Container image "registry.example.com/compact:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:37:46Z'
    name: compact-logs-zrx2g.18d57b8b9785254c
    namespace: batch
    resourceVersion: '9643169'
    uid: c5dc8156-a0e5-42aa-89d7-243241e76531
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:46Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-zrx2g
    namespace: batch
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  kind: Event
  lastTimestamp: '2026-09-15T11:37:46Z'
  message: 'Created container: compact'
  metadata:
    creationTimestamp: '2026-09-15T11:37:46Z'
    name: compact-logs-zrx2g.18d57b8ba418527a
    namespace: batch
    resourceVersion: '9561615'
    uid: 57fde7ac-267a-4961-8b94-f57ec6bd61c0
  reason: Created
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:42:44Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: compact-logs-zrx2g
    namespace: batch
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  kind: Event
  lastTimestamp: '2026-09-15T11:42:44Z'
  message: Pod was active on the node longer than the specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:42:44Z'
    name: compact-logs-zrx2g.18d57bd0e543b3e4
    namespace: batch
    resourceVersion: '9032514'
    uid: 1c852000-7b41-4216-ab82-728dce0c1b06
  reason: DeadlineExceeded
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:42:44Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{compact}
    kind: Pod
    name: compact-logs-zrx2g
    namespace: batch
    resourceVersion: '9459766'
    uid: b359b024-ae19-48b9-959e-7ebb9b58e3cc
  kind: Event
  lastTimestamp: '2026-09-15T11:42:44Z'
  message: Stopping container compact
  metadata:
    creationTimestamp: '2026-09-15T11:42:44Z'
    name: compact-logs-zrx2g.18d57bd118befc25
    namespace: batch
    resourceVersion: '9657179'
    uid: 78cdd7c5-ddb3-4ebc-8a30-8586060fd25b
  reason: Killing
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: compact-logs
    namespace: batch
    resourceVersion: '9613309'
    uid: 06260223-fa9b-463b-adb4-4df7e2704a13
  kind: Event
  lastTimestamp: '2026-09-15T11:32:00Z'
  message: 'Created pod: compact-logs-dk688'
  metadata:
    creationTimestamp: '2026-09-15T11:32:00Z'
    name: compact-logs.18d57b3b21398c61
    namespace: batch
    resourceVersion: '9046246'
    uid: 943254f3-c88b-4217-8df4-a0c30653f38d
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:44Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: compact-logs
    namespace: batch
    resourceVersion: '9613309'
    uid: 06260223-fa9b-463b-adb4-4df7e2704a13
  kind: Event
  lastTimestamp: '2026-09-15T11:37:44Z'
  message: 'Created pod: compact-logs-zrx2g'
  metadata:
    creationTimestamp: '2026-09-15T11:37:44Z'
    name: compact-logs.18d57b8b1125af04
    namespace: batch
    resourceVersion: '9284126'
    uid: 0db74f15-caeb-4856-b478-afdae3dbacba
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:43:38Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: compact-logs
    namespace: batch
    resourceVersion: '9613309'
    uid: 06260223-fa9b-463b-adb4-4df7e2704a13
  kind: Event
  lastTimestamp: '2026-09-15T11:43:38Z'
  message: 'Created pod: compact-logs-cvfht'
  metadata:
    creationTimestamp: '2026-09-15T11:43:38Z'
    name: compact-logs.18d57bdd859a8529
    namespace: batch
    resourceVersion: '9414020'
    uid: 9075105c-1d49-4585-995f-72a559cd1082
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:49:52Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: compact-logs
    namespace: batch
    resourceVersion: '9613309'
    uid: 06260223-fa9b-463b-adb4-4df7e2704a13
  kind: Event
  lastTimestamp: '2026-09-15T11:49:52Z'
  message: 'Created pod: compact-logs-74sdn'
  metadata:
    creationTimestamp: '2026-09-15T11:49:52Z'
    name: compact-logs.18d57c34b1ad549c
    namespace: batch
    resourceVersion: '9082865'
    uid: 23bb6e4a-cf90-40f1-b484-3746fb847815
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:55:26Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: compact-logs
    namespace: batch
    resourceVersion: '9613309'
    uid: 06260223-fa9b-463b-adb4-4df7e2704a13
  kind: Event
  lastTimestamp: '2026-09-15T11:55:26Z'
  message: Job has reached the specified backoff limit
  metadata:
    creationTimestamp: '2026-09-15T11:55:26Z'
    name: compact-logs.18d57c8284384f16
    namespace: batch
    resourceVersion: '9621753'
    uid: 0099382e-8ac9-48b6-b98c-2e32af8b0b6d
  reason: BackoffLimitExceeded
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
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
    resourceVersion: '9396333'
    uid: cd18489c-e2be-464d-9b42-ad8441eeca0b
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
    resourceVersion: '9652404'
    uid: 6e941eb3-e540-4d0f-9c52-f20a3dc01543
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
    resourceVersion: '9550922'
    uid: d988ae34-437d-4b44-9787-dc0f6258663b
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
      uid: cd18489c-e2be-464d-9b42-ad8441eeca0b
    resourceVersion: '9330976'
    uid: bfb00d6e-3ba6-4af7-8b78-b9d0b64191d2
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.874919Z'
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
      uid: 6e941eb3-e540-4d0f-9c52-f20a3dc01543
    resourceVersion: '9127133'
    uid: 21812a71-c4c2-465c-9fa2-a0eda0fac6f7
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.654171Z'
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
      uid: d988ae34-437d-4b44-9787-dc0f6258663b
    resourceVersion: '9133591'
    uid: 20ab876b-d99e-45c2-8301-34f13fc8d8ae
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.911806Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9152783'
    uid: b5dfff2a-f258-4686-a040-11e6b466a9f1
  spec:
    acquireTime: '2026-08-26T12:00:20.057077Z'
    holderIdentity: cp-1_c5695488-27d9-4612-87df-21a2e1444b64
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.653508Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9387542'
    uid: 1432ebce-0ddf-4f03-a26e-245359da201c
  spec:
    acquireTime: '2026-08-26T12:00:20.970352Z'
    holderIdentity: cp-1_b985deaa-3294-405c-9fe4-b0ae7bc20c95
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.877009Z'
kind: List
metadata:
  resourceVersion: ''
