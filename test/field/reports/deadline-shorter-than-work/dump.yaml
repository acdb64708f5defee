apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-13T10:40:00Z'
    creationTimestamp: '2026-09-13T10:40:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
      batch.kubernetes.io/job-name: config-snapshot-29821600
      controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
      job-name: config-snapshot-29821600
    name: config-snapshot-29821600
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: config-snapshot
      uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
    resourceVersion: '9011932'
    uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
  spec:
    activeDeadlineSeconds: 300
    backoffLimit: 2
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
          batch.kubernetes.io/job-name: config-snapshot-29821600
          controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
          job-name: config-snapshot-29821600
      spec:
        containers:
        - image: registry.example.com/snapshot:2.3.1
          imagePullPolicy: IfNotPresent
          name: snapshot
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-13T10:44:25Z'
    conditions:
    - lastProbeTime: '2026-09-13T10:44:25Z'
      lastTransitionTime: '2026-09-13T10:44:25Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-13T10:44:25Z'
      lastTransitionTime: '2026-09-13T10:44:25Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-13T10:40:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-13T11:10:00Z'
    creationTimestamp: '2026-09-13T11:10:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
      batch.kubernetes.io/job-name: config-snapshot-29821630
      controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
      job-name: config-snapshot-29821630
    name: config-snapshot-29821630
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: config-snapshot
      uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
    resourceVersion: '9053855'
    uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
  spec:
    activeDeadlineSeconds: 300
    backoffLimit: 2
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
          batch.kubernetes.io/job-name: config-snapshot-29821630
          controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
          job-name: config-snapshot-29821630
      spec:
        containers:
        - image: registry.example.com/snapshot:2.3.1
          imagePullPolicy: IfNotPresent
          name: snapshot
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-13T11:14:44Z'
    conditions:
    - lastProbeTime: '2026-09-13T11:14:44Z'
      lastTransitionTime: '2026-09-13T11:14:44Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-13T11:14:44Z'
      lastTransitionTime: '2026-09-13T11:14:44Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-13T11:10:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-13T11:40:00Z'
    creationTimestamp: '2026-09-13T11:40:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
      batch.kubernetes.io/job-name: config-snapshot-29821660
      controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
      job-name: config-snapshot-29821660
    name: config-snapshot-29821660
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: config-snapshot
      uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
    resourceVersion: '9578339'
    uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
  spec:
    activeDeadlineSeconds: 300
    backoffLimit: 2
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
          batch.kubernetes.io/job-name: config-snapshot-29821660
          controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
          job-name: config-snapshot-29821660
      spec:
        containers:
        - image: registry.example.com/snapshot:2.3.1
          imagePullPolicy: IfNotPresent
          name: snapshot
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-13T11:44:56Z'
    conditions:
    - lastProbeTime: '2026-09-13T11:44:56Z'
      lastTransitionTime: '2026-09-13T11:44:56Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-13T11:44:56Z'
      lastTransitionTime: '2026-09-13T11:44:56Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-13T11:40:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:40:00Z'
    creationTimestamp: '2026-09-15T11:40:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
      batch.kubernetes.io/job-name: config-snapshot-29824540
      controller-uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
      job-name: config-snapshot-29824540
    name: config-snapshot-29824540
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: config-snapshot
      uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
    resourceVersion: '9136599'
    uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
  spec:
    activeDeadlineSeconds: 300
    backoffLimit: 2
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
          batch.kubernetes.io/job-name: config-snapshot-29824540
          controller-uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
          job-name: config-snapshot-29824540
      spec:
        containers:
        - image: registry.example.com/snapshot:2.3.1
          imagePullPolicy: IfNotPresent
          name: snapshot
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
    - lastProbeTime: '2026-09-15T11:45:00Z'
      lastTransitionTime: '2026-09-15T11:45:00Z'
      message: Job was active longer than specified deadline
      reason: DeadlineExceeded
      status: 'True'
      type: FailureTarget
    - lastProbeTime: '2026-09-15T11:45:32Z'
      lastTransitionTime: '2026-09-15T11:45:32Z'
      message: Job was active longer than specified deadline
      reason: DeadlineExceeded
      status: 'True'
      type: Failed
    failed: 1
    ready: 0
    startTime: '2026-09-15T11:40:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: config-snapshot
    namespace: payments
    resourceVersion: '9277758'
    uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
  spec:
    concurrencyPolicy: Forbid
    failedJobsHistoryLimit: 1
    jobTemplate:
      metadata: {}
      spec:
        activeDeadlineSeconds: 300
        backoffLimit: 2
        template:
          metadata: {}
          spec:
            containers:
            - image: registry.example.com/snapshot:2.3.1
              imagePullPolicy: IfNotPresent
              name: snapshot
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: 10,40 * * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-15T11:40:00Z'
    lastSuccessfulTime: '2026-09-13T11:44:56Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 7f1d490eed97ec7621f91a997e544d56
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
      uid: bf4e302c-31e7-4ed1-81cb-cc3a0fdf7cc6
    resourceVersion: '9854379'
    uid: 6e106c0e-e9de-4479-8044-9aa0ca304218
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
    - containerID: containerd://b12e1de2d2a0169d4da60990bd0d8cfeee59b397cd751e08023a80a22ed51b12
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
    podIP: 10.244.1.199
    podIPs:
    - ip: 10.244.1.199
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 109257f76862bf793f4f8b9d28f1a81b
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
      uid: bf4e302c-31e7-4ed1-81cb-cc3a0fdf7cc6
    resourceVersion: '9789457'
    uid: 64457ea4-3283-4689-830a-e19e143a5180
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
    - containerID: containerd://faf20ac0292322d35364e64d8b6bfeae8d76d7a17b50079e08ab4ae4a648a58c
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
    podIP: 10.244.1.111
    podIPs:
    - ip: 10.244.1.111
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-13T10:40:00Z'
    generateName: config-snapshot-29821600-
    labels:
      batch.kubernetes.io/controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
      batch.kubernetes.io/job-name: config-snapshot-29821600
      controller-uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
      job-name: config-snapshot-29821600
    name: config-snapshot-29821600-5pnvd
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: config-snapshot-29821600
      uid: d0930b64-3414-42dc-a9f8-f71fa6d21040
    resourceVersion: '9559936'
    uid: a3a16d92-2790-4b01-8cd5-d187a9fda2ef
  spec:
    containers:
    - image: registry.example.com/snapshot:2.3.1
      imagePullPolicy: IfNotPresent
      name: snapshot
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-brrp4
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
    - name: kube-api-access-brrp4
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
      lastTransitionTime: '2026-09-13T10:44:23Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T10:40:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T10:44:23Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T10:44:23Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T10:40:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://fcfd36d168e7ed23456b312cb2061ecc65d464fd29e78b06a72ed5081755c6de
      image: registry.example.com/snapshot:2.3.1
      imageID: registry.example.com/snapshot@sha256:2e2ee57ad6875b0586e881309eaffbac2e2ee57ad6875b0586e881309eaffbac
      lastState: {}
      name: snapshot
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://fcfd36d168e7ed23456b312cb2061ecc65d464fd29e78b06a72ed5081755c6de
          exitCode: 0
          finishedAt: '2026-09-13T10:44:22Z'
          reason: Completed
          startedAt: '2026-09-13T10:40:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.74
    podIPs:
    - ip: 10.244.1.74
    qosClass: BestEffort
    startTime: '2026-09-13T10:40:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-13T11:10:00Z'
    generateName: config-snapshot-29821630-
    labels:
      batch.kubernetes.io/controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
      batch.kubernetes.io/job-name: config-snapshot-29821630
      controller-uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
      job-name: config-snapshot-29821630
    name: config-snapshot-29821630-ltmp6
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: config-snapshot-29821630
      uid: f4042f1e-6af7-4a31-8ebe-9880aaf5a86e
    resourceVersion: '9444339'
    uid: 2814c437-e6d1-4318-af25-630d018120f8
  spec:
    containers:
    - image: registry.example.com/snapshot:2.3.1
      imagePullPolicy: IfNotPresent
      name: snapshot
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-9mhzh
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
    - name: kube-api-access-9mhzh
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
      lastTransitionTime: '2026-09-13T11:14:42Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:10:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:14:42Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:14:42Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:10:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://75fdf37c5d5ec1ade201aafd93ea6a9467fde1c3172a390ad203acfe1d10e931
      image: registry.example.com/snapshot:2.3.1
      imageID: registry.example.com/snapshot@sha256:2e2ee57ad6875b0586e881309eaffbac2e2ee57ad6875b0586e881309eaffbac
      lastState: {}
      name: snapshot
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://75fdf37c5d5ec1ade201aafd93ea6a9467fde1c3172a390ad203acfe1d10e931
          exitCode: 0
          finishedAt: '2026-09-13T11:14:41Z'
          reason: Completed
          startedAt: '2026-09-13T11:10:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.199
    podIPs:
    - ip: 10.244.1.199
    qosClass: BestEffort
    startTime: '2026-09-13T11:10:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-13T11:40:00Z'
    generateName: config-snapshot-29821660-
    labels:
      batch.kubernetes.io/controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
      batch.kubernetes.io/job-name: config-snapshot-29821660
      controller-uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
      job-name: config-snapshot-29821660
    name: config-snapshot-29821660-f4nt8
    namespace: payments
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: config-snapshot-29821660
      uid: 0d3be8ee-03cc-4f9b-a146-0c5a299c858d
    resourceVersion: '9790160'
    uid: 7d920a56-623c-40ce-9bd9-d912112d4095
  spec:
    containers:
    - image: registry.example.com/snapshot:2.3.1
      imagePullPolicy: IfNotPresent
      name: snapshot
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-zgmgg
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
    - name: kube-api-access-zgmgg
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
      lastTransitionTime: '2026-09-13T11:44:54Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:40:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:44:54Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:44:54Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-13T11:40:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://d658c99a206c28564d36a8ed3284fc6fce017551f78530bfcaca003cce0843c2
      image: registry.example.com/snapshot:2.3.1
      imageID: registry.example.com/snapshot@sha256:2e2ee57ad6875b0586e881309eaffbac2e2ee57ad6875b0586e881309eaffbac
      lastState: {}
      name: snapshot
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://d658c99a206c28564d36a8ed3284fc6fce017551f78530bfcaca003cce0843c2
          exitCode: 0
          finishedAt: '2026-09-13T11:44:53Z'
          reason: Completed
          startedAt: '2026-09-13T11:40:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.243
    podIPs:
    - ip: 10.244.1.243
    qosClass: BestEffort
    startTime: '2026-09-13T11:40:00Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:10:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: config-snapshot-29824510-7v5g4
    namespace: payments
    resourceVersion: '9543049'
    uid: f044c032-6655-49f0-8aad-acf037d7d190
  kind: Event
  lastTimestamp: '2026-09-15T11:10:00Z'
  message: Successfully assigned payments/config-snapshot-29824510-7v5g4 to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:10:00Z'
    name: config-snapshot-29824510-7v5g4.18d57a07c765ca58
    namespace: payments
    resourceVersion: '9589659'
    uid: 0a857746-314d-4386-a5b5-206ed0ce6bc4
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:10:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824510-7v5g4
    namespace: payments
    resourceVersion: '9543049'
    uid: f044c032-6655-49f0-8aad-acf037d7d190
  kind: Event
  lastTimestamp: '2026-09-15T11:10:02Z'
  message: Started container snapshot
  metadata:
    creationTimestamp: '2026-09-15T11:10:02Z'
    name: config-snapshot-29824510-7v5g4.18d57a08202abf61
    namespace: payments
    resourceVersion: '9468492'
    uid: 5e113423-a8a9-4a62-a3a3-66aa6cfd4940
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
  firstTimestamp: '2026-09-15T11:10:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824510-7v5g4
    namespace: payments
    resourceVersion: '9543049'
    uid: f044c032-6655-49f0-8aad-acf037d7d190
  kind: Event
  lastTimestamp: '2026-09-15T11:10:02Z'
  message: Container image "registry.example.com/snapshot:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:10:02Z'
    name: config-snapshot-29824510-7v5g4.18d57a082929f8de
    namespace: payments
    resourceVersion: '9657501'
    uid: d958b1e6-8cd0-4260-b4aa-f340997a20be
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
  firstTimestamp: '2026-09-15T11:10:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824510-7v5g4
    namespace: payments
    resourceVersion: '9543049'
    uid: f044c032-6655-49f0-8aad-acf037d7d190
  kind: Event
  lastTimestamp: '2026-09-15T11:10:02Z'
  message: 'Created container: snapshot'
  metadata:
    creationTimestamp: '2026-09-15T11:10:02Z'
    name: config-snapshot-29824510-7v5g4.18d57a0842030df2
    namespace: payments
    resourceVersion: '9610926'
    uid: 4ee6f4ff-6b89-4463-a626-b0974e640cd4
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
  firstTimestamp: '2026-09-15T11:15:00Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824510-7v5g4
    namespace: payments
    resourceVersion: '9543049'
    uid: f044c032-6655-49f0-8aad-acf037d7d190
  kind: Event
  lastTimestamp: '2026-09-15T11:15:00Z'
  message: Stopping container snapshot
  metadata:
    creationTimestamp: '2026-09-15T11:15:00Z'
    name: config-snapshot-29824510-7v5g4.18d57a4d8e74000d
    namespace: payments
    resourceVersion: '9513279'
    uid: 9e6fb2b7-00e5-4813-85fb-ec3a2dc378f2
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
  firstTimestamp: '2026-09-15T11:10:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: config-snapshot-29824510
    namespace: payments
    resourceVersion: '9329804'
    uid: 7b949e54-e9ad-4bc7-b9bd-6bbb0b22a431
  kind: Event
  lastTimestamp: '2026-09-15T11:10:00Z'
  message: 'Created pod: config-snapshot-29824510-7v5g4'
  metadata:
    creationTimestamp: '2026-09-15T11:10:00Z'
    name: config-snapshot-29824510.18d57a07a3051017
    namespace: payments
    resourceVersion: '9259060'
    uid: 26437a8e-1f80-44e8-9bf5-08a062320fa3
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:15:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: config-snapshot-29824510
    namespace: payments
    resourceVersion: '9329804'
    uid: 7b949e54-e9ad-4bc7-b9bd-6bbb0b22a431
  kind: Event
  lastTimestamp: '2026-09-15T11:15:00Z'
  message: 'Deleted pod: config-snapshot-29824510-7v5g4'
  metadata:
    creationTimestamp: '2026-09-15T11:15:00Z'
    name: config-snapshot-29824510.18d57a4d902d10f8
    namespace: payments
    resourceVersion: '9817862'
    uid: 9e5af2a4-c379-423e-b262-b8a93c39679d
  reason: SuccessfulDelete
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:15:32Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: config-snapshot-29824510
    namespace: payments
    resourceVersion: '9329804'
    uid: 7b949e54-e9ad-4bc7-b9bd-6bbb0b22a431
  kind: Event
  lastTimestamp: '2026-09-15T11:15:32Z'
  message: Job was active longer than specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:15:32Z'
    name: config-snapshot-29824510.18d57a551a294a22
    namespace: payments
    resourceVersion: '9496205'
    uid: cf7eda11-2df8-4c66-9627-d2b875526e31
  reason: DeadlineExceeded
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:40:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: config-snapshot-29824540-rcrn8
    namespace: payments
    resourceVersion: '9515763'
    uid: e2bce763-fb52-482f-a1b1-aed23196cd44
  kind: Event
  lastTimestamp: '2026-09-15T11:40:00Z'
  message: Successfully assigned payments/config-snapshot-29824540-rcrn8 to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:40:00Z'
    name: config-snapshot-29824540-rcrn8.18d57baadd473e62
    namespace: payments
    resourceVersion: '9068698'
    uid: 389bc3dc-ee3a-4808-b898-a70cc9d35f16
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:40:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824540-rcrn8
    namespace: payments
    resourceVersion: '9515763'
    uid: e2bce763-fb52-482f-a1b1-aed23196cd44
  kind: Event
  lastTimestamp: '2026-09-15T11:40:02Z'
  message: 'Created container: snapshot'
  metadata:
    creationTimestamp: '2026-09-15T11:40:02Z'
    name: config-snapshot-29824540-rcrn8.18d57bab38d7622f
    namespace: payments
    resourceVersion: '9218442'
    uid: 7ae85484-eb7f-4414-b6de-2fbe80915aaf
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
  firstTimestamp: '2026-09-15T11:40:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824540-rcrn8
    namespace: payments
    resourceVersion: '9515763'
    uid: e2bce763-fb52-482f-a1b1-aed23196cd44
  kind: Event
  lastTimestamp: '2026-09-15T11:40:02Z'
  message: Started container snapshot
  metadata:
    creationTimestamp: '2026-09-15T11:40:02Z'
    name: config-snapshot-29824540-rcrn8.18d57bab4e74b13e
    namespace: payments
    resourceVersion: '9334577'
    uid: 3cc63141-8189-4c45-9da9-68f2434b4b94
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
  firstTimestamp: '2026-09-15T11:40:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824540-rcrn8
    namespace: payments
    resourceVersion: '9515763'
    uid: e2bce763-fb52-482f-a1b1-aed23196cd44
  kind: Event
  lastTimestamp: '2026-09-15T11:40:02Z'
  message: Container image "registry.example.com/snapshot:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:40:02Z'
    name: config-snapshot-29824540-rcrn8.18d57bab4fd74e8d
    namespace: payments
    resourceVersion: '9150546'
    uid: 74d6d11f-d0cc-4893-a7b2-27e94665ea19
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
  firstTimestamp: '2026-09-15T11:45:00Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{snapshot}
    kind: Pod
    name: config-snapshot-29824540-rcrn8
    namespace: payments
    resourceVersion: '9515763'
    uid: e2bce763-fb52-482f-a1b1-aed23196cd44
  kind: Event
  lastTimestamp: '2026-09-15T11:45:00Z'
  message: Stopping container snapshot
  metadata:
    creationTimestamp: '2026-09-15T11:45:00Z'
    name: config-snapshot-29824540-rcrn8.18d57bf08d1dd108
    namespace: payments
    resourceVersion: '9667493'
    uid: 29465388-6749-4314-ae9d-de7332eddf6f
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
  firstTimestamp: '2026-09-15T11:40:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: config-snapshot-29824540
    namespace: payments
    resourceVersion: '9136599'
    uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
  kind: Event
  lastTimestamp: '2026-09-15T11:40:00Z'
  message: 'Created pod: config-snapshot-29824540-rcrn8'
  metadata:
    creationTimestamp: '2026-09-15T11:40:00Z'
    name: config-snapshot-29824540.18d57baac3ca46ef
    namespace: payments
    resourceVersion: '9173131'
    uid: cb8389fb-ea81-4d63-8f9d-5d05f4e64fe6
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:45:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: config-snapshot-29824540
    namespace: payments
    resourceVersion: '9136599'
    uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
  kind: Event
  lastTimestamp: '2026-09-15T11:45:00Z'
  message: 'Deleted pod: config-snapshot-29824540-rcrn8'
  metadata:
    creationTimestamp: '2026-09-15T11:45:00Z'
    name: config-snapshot-29824540.18d57bf09c9057b4
    namespace: payments
    resourceVersion: '9176938'
    uid: 6078a406-e539-4b16-93ec-4b93adff8165
  reason: SuccessfulDelete
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:45:32Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: config-snapshot-29824540
    namespace: payments
    resourceVersion: '9136599'
    uid: a2ed8962-0a68-453a-8a6f-b154a8376dcd
  kind: Event
  lastTimestamp: '2026-09-15T11:45:32Z'
  message: Job was active longer than specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:45:32Z'
    name: config-snapshot-29824540.18d57bf830cdc187
    namespace: payments
    resourceVersion: '9556501'
    uid: c4ad1006-1d75-4c23-83ab-d7adc8ed3213
  reason: DeadlineExceeded
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:10:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: config-snapshot
    namespace: payments
    resourceVersion: '9277758'
    uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
  kind: Event
  lastTimestamp: '2026-09-15T11:10:00Z'
  message: Created job config-snapshot-29824510
  metadata:
    creationTimestamp: '2026-09-15T11:10:00Z'
    name: config-snapshot.18d57a079c6bcd12
    namespace: payments
    resourceVersion: '9090486'
    uid: 634d1952-a2e8-4ec0-ad19-557a9b8e9a82
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:15:32Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: config-snapshot
    namespace: payments
    resourceVersion: '9277758'
    uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
  kind: Event
  lastTimestamp: '2026-09-15T11:15:32Z'
  message: 'Saw completed job: config-snapshot-29824510, condition: Failed'
  metadata:
    creationTimestamp: '2026-09-15T11:15:32Z'
    name: config-snapshot.18d57a54ff5e7d82
    namespace: payments
    resourceVersion: '9451515'
    uid: 5bcb9370-20e2-4c17-912e-d1df1b69567e
  reason: SawCompletedJob
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:40:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: config-snapshot
    namespace: payments
    resourceVersion: '9277758'
    uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
  kind: Event
  lastTimestamp: '2026-09-15T11:40:00Z'
  message: Created job config-snapshot-29824540
  metadata:
    creationTimestamp: '2026-09-15T11:40:00Z'
    name: config-snapshot.18d57baab6a10fda
    namespace: payments
    resourceVersion: '9755387'
    uid: c7132891-5050-4652-bbc5-5c33ec1072ee
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:45:32Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: config-snapshot
    namespace: payments
    resourceVersion: '9277758'
    uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
  kind: Event
  lastTimestamp: '2026-09-15T11:45:32Z'
  message: 'Saw completed job: config-snapshot-29824540, condition: Failed'
  metadata:
    creationTimestamp: '2026-09-15T11:45:32Z'
    name: config-snapshot.18d57bf8013763f3
    namespace: payments
    resourceVersion: '9475045'
    uid: f755edba-5c1a-4c01-9bb8-d36ba2e5c7d7
  reason: SawCompletedJob
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:45:32Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: config-snapshot
    namespace: payments
    resourceVersion: '9277758'
    uid: 1279688c-fce2-45cd-9aef-ca62e22b64a6
  kind: Event
  lastTimestamp: '2026-09-15T11:45:32Z'
  message: Deleted job config-snapshot-29824510
  metadata:
    creationTimestamp: '2026-09-15T11:45:32Z'
    name: config-snapshot.18d57bf8157d32cd
    namespace: payments
    resourceVersion: '9534942'
    uid: 811c8fa7-7124-4205-8d62-5a7f177a8334
  reason: SuccessfulDelete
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
    resourceVersion: '9065904'
    uid: bf4e302c-31e7-4ed1-81cb-cc3a0fdf7cc6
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
    resourceVersion: '9274907'
    uid: 0b286c70-9df2-4d5e-b429-c622f52b2549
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
    resourceVersion: '9624498'
    uid: c1726f06-b8b8-4270-80f7-2d3c4c22cab7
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
      uid: bf4e302c-31e7-4ed1-81cb-cc3a0fdf7cc6
    resourceVersion: '9351242'
    uid: 45b669f7-5ceb-4213-96cd-42d29b09ab55
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.942199Z'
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
      uid: 0b286c70-9df2-4d5e-b429-c622f52b2549
    resourceVersion: '9289019'
    uid: ec9a360c-5105-422a-b088-2411b77570a4
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.782696Z'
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
      uid: c1726f06-b8b8-4270-80f7-2d3c4c22cab7
    resourceVersion: '9068505'
    uid: f178d77f-f24d-44fd-a24c-8407ce3fa028
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.960977Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9405290'
    uid: c6bf4fa2-f433-4bd1-b73a-fe02f4ef6142
  spec:
    acquireTime: '2026-08-26T12:00:20.498271Z'
    holderIdentity: cp-1_1b757b20-3bde-48c3-9375-eff10635afef
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.750330Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9624654'
    uid: c841721e-c8a9-4814-9ca2-c13275f5c1a0
  spec:
    acquireTime: '2026-08-26T12:00:20.903078Z'
    holderIdentity: cp-1_53eab031-3c73-45f4-9b75-036226bc9858
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.335071Z'
kind: List
metadata:
  resourceVersion: ''
