apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-14T18:30:00Z'
    creationTimestamp: '2026-09-14T18:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
      batch.kubernetes.io/job-name: refresh-cache-29823510
      controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
      job-name: refresh-cache-29823510
    name: refresh-cache-29823510
    namespace: staging
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-cache
      uid: ed9fc36b-a64e-4103-9b87-d64acda5f4f5
    resourceVersion: '9565660'
    uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
          batch.kubernetes.io/job-name: refresh-cache-29823510
          controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
          job-name: refresh-cache-29823510
      spec:
        containers:
        - image: registry.example.com/refresh:2.3.1
          imagePullPolicy: IfNotPresent
          name: refresh
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-14T18:30:43Z'
    conditions:
    - lastProbeTime: '2026-09-14T18:30:43Z'
      lastTransitionTime: '2026-09-14T18:30:43Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-14T18:30:43Z'
      lastTransitionTime: '2026-09-14T18:30:43Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-14T18:30:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-14T18:45:00Z'
    creationTimestamp: '2026-09-14T18:45:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
      batch.kubernetes.io/job-name: refresh-cache-29823525
      controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
      job-name: refresh-cache-29823525
    name: refresh-cache-29823525
    namespace: staging
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-cache
      uid: ed9fc36b-a64e-4103-9b87-d64acda5f4f5
    resourceVersion: '9419450'
    uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
          batch.kubernetes.io/job-name: refresh-cache-29823525
          controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
          job-name: refresh-cache-29823525
      spec:
        containers:
        - image: registry.example.com/refresh:2.3.1
          imagePullPolicy: IfNotPresent
          name: refresh
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-14T18:45:43Z'
    conditions:
    - lastProbeTime: '2026-09-14T18:45:43Z'
      lastTransitionTime: '2026-09-14T18:45:43Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-14T18:45:43Z'
      lastTransitionTime: '2026-09-14T18:45:43Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-14T18:45:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-14T19:00:00Z'
    creationTimestamp: '2026-09-14T19:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
      batch.kubernetes.io/job-name: refresh-cache-29823540
      controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
      job-name: refresh-cache-29823540
    name: refresh-cache-29823540
    namespace: staging
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-cache
      uid: ed9fc36b-a64e-4103-9b87-d64acda5f4f5
    resourceVersion: '9736702'
    uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
          batch.kubernetes.io/job-name: refresh-cache-29823540
          controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
          job-name: refresh-cache-29823540
      spec:
        containers:
        - image: registry.example.com/refresh:2.3.1
          imagePullPolicy: IfNotPresent
          name: refresh
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-14T19:00:43Z'
    conditions:
    - lastProbeTime: '2026-09-14T19:00:43Z'
      lastTransitionTime: '2026-09-14T19:00:43Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-14T19:00:43Z'
      lastTransitionTime: '2026-09-14T19:00:43Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-14T19:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    annotations:
      downscaler/uptime: Mon-Fri 06:00-19:05 UTC
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 3
    name: refresh-cache
    namespace: staging
    resourceVersion: '9385518'
    uid: ed9fc36b-a64e-4103-9b87-d64acda5f4f5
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
            - image: registry.example.com/refresh:2.3.1
              imagePullPolicy: IfNotPresent
              name: refresh
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: '*/15 * * * *'
    startingDeadlineSeconds: 0
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-14T19:00:00Z'
    lastSuccessfulTime: '2026-09-14T19:00:43Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 291381767dd003a1a57845a328fafa6d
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
      uid: 82aea447-5510-48e4-95c2-207602f4df79
    resourceVersion: '9815674'
    uid: 6fd65fa1-7333-474a-bd3f-f22a66f4131f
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
    - containerID: containerd://50bc3a9f624599082af4772655be15c2dbc7e8a59915b70be98f6c0c6e9dd7cd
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
    podIP: 10.244.1.13
    podIPs:
    - ip: 10.244.1.13
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 7898f7acf83037f074504ce111bd25b6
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
      uid: 82aea447-5510-48e4-95c2-207602f4df79
    resourceVersion: '9481319'
    uid: 1786f075-cf00-44e7-9ddf-6f6cfd3c2fa7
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
    - containerID: containerd://5c199efc55ff43875d5235d1888c6ebf4041c589f0dba55c5793a412eb2bb2ef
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
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T18:30:00Z'
    generateName: refresh-cache-29823510-
    labels:
      batch.kubernetes.io/controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
      batch.kubernetes.io/job-name: refresh-cache-29823510
      controller-uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
      job-name: refresh-cache-29823510
    name: refresh-cache-29823510-qfw9t
    namespace: staging
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-cache-29823510
      uid: 1151f5f2-4862-4f7f-b2c3-5540fc277582
    resourceVersion: '9729956'
    uid: 832dee6c-a43b-4eab-a336-fe138336b390
  spec:
    containers:
    - image: registry.example.com/refresh:2.3.1
      imagePullPolicy: IfNotPresent
      name: refresh
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-t86xh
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
    - name: kube-api-access-t86xh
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
      lastTransitionTime: '2026-09-14T18:30:41Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:30:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:30:41Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:30:41Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:30:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://98644810fdc2cc3335be5e449becd8e3b787301cc277b4ac8d86d86bc5148a8b
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://98644810fdc2cc3335be5e449becd8e3b787301cc277b4ac8d86d86bc5148a8b
          exitCode: 0
          finishedAt: '2026-09-14T18:30:40Z'
          reason: Completed
          startedAt: '2026-09-14T18:30:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.56
    podIPs:
    - ip: 10.244.1.56
    qosClass: BestEffort
    startTime: '2026-09-14T18:30:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T18:45:00Z'
    generateName: refresh-cache-29823525-
    labels:
      batch.kubernetes.io/controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
      batch.kubernetes.io/job-name: refresh-cache-29823525
      controller-uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
      job-name: refresh-cache-29823525
    name: refresh-cache-29823525-bq27v
    namespace: staging
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-cache-29823525
      uid: 23191d14-2f8a-4f85-b63e-3332939fa23b
    resourceVersion: '9345124'
    uid: 18d5aba9-2990-430f-8faa-f123ee24f113
  spec:
    containers:
    - image: registry.example.com/refresh:2.3.1
      imagePullPolicy: IfNotPresent
      name: refresh
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-v42dd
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
    - name: kube-api-access-v42dd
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
      lastTransitionTime: '2026-09-14T18:45:41Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:45:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:45:41Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:45:41Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T18:45:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://1a0754e81bd634cca8d79d75e675511a6719c2de67356370b9a8e2b0b8f8741b
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://1a0754e81bd634cca8d79d75e675511a6719c2de67356370b9a8e2b0b8f8741b
          exitCode: 0
          finishedAt: '2026-09-14T18:45:40Z'
          reason: Completed
          startedAt: '2026-09-14T18:45:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.216
    podIPs:
    - ip: 10.244.1.216
    qosClass: BestEffort
    startTime: '2026-09-14T18:45:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T19:00:00Z'
    generateName: refresh-cache-29823540-
    labels:
      batch.kubernetes.io/controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
      batch.kubernetes.io/job-name: refresh-cache-29823540
      controller-uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
      job-name: refresh-cache-29823540
    name: refresh-cache-29823540-9nfvb
    namespace: staging
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-cache-29823540
      uid: 0fb3ce11-30a0-4664-992a-4afa6d3f757c
    resourceVersion: '9810811'
    uid: a829eb0f-37d2-4764-a640-d47a566ee8d3
  spec:
    containers:
    - image: registry.example.com/refresh:2.3.1
      imagePullPolicy: IfNotPresent
      name: refresh
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-ppd22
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
    - name: kube-api-access-ppd22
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
      lastTransitionTime: '2026-09-14T19:00:41Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T19:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T19:00:41Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T19:00:41Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T19:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://cb8f48ebef53cf5f7a1e3ba5386e7b4451e9489332f115b7a64c9da52fc5bf60
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://cb8f48ebef53cf5f7a1e3ba5386e7b4451e9489332f115b7a64c9da52fc5bf60
          exitCode: 0
          finishedAt: '2026-09-14T19:00:40Z'
          reason: Completed
          startedAt: '2026-09-14T19:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.221
    podIPs:
    - ip: 10.244.1.221
    qosClass: BestEffort
    startTime: '2026-09-14T19:00:00Z'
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
    resourceVersion: '9778835'
    uid: 82aea447-5510-48e4-95c2-207602f4df79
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
    resourceVersion: '9796543'
    uid: 9e324206-0b1f-4e6f-b094-27dab21a1c62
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
    resourceVersion: '9035728'
    uid: 43a5b916-1b32-44af-9a6e-7f28f9f934ea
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
      uid: 82aea447-5510-48e4-95c2-207602f4df79
    resourceVersion: '9078522'
    uid: ecb0b95e-6904-4c8d-9b7e-bafb521e0936
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.559565Z'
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
      uid: 9e324206-0b1f-4e6f-b094-27dab21a1c62
    resourceVersion: '9562384'
    uid: f630b51a-d7c4-449b-b151-26c49914536e
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.123382Z'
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
      uid: 43a5b916-1b32-44af-9a6e-7f28f9f934ea
    resourceVersion: '9050322'
    uid: 58b68354-7d2b-4e1f-b2ac-c4b62472f5be
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.353918Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9031543'
    uid: 21849d1a-3939-4ef6-8dce-fddad0b1a41b
  spec:
    acquireTime: '2026-08-26T12:00:20.761408Z'
    holderIdentity: cp-1_2cd35196-9f19-4ebb-ada2-4efe825a756f
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.904637Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9255177'
    uid: 2275091a-0c9a-4c5f-b603-116ac0e1ed80
  spec:
    acquireTime: '2026-08-26T12:00:20.542370Z'
    holderIdentity: cp-1_812d224c-ae49-46f6-a2ff-fddfe3f533f1
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.155628Z'
kind: List
metadata:
  resourceVersion: ''
