apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:30:00Z'
    creationTimestamp: '2026-09-15T11:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      batch.kubernetes.io/job-name: update-rules-29824530
      controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      job-name: update-rules-29824530
    name: update-rules-29824530
    namespace: netwatch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: update-rules
      uid: d6074dc7-27a4-4bd9-95b4-89431fd8499d
    resourceVersion: '9872069'
    uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
  spec:
    backoffLimit: 2
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
          batch.kubernetes.io/job-name: update-rules-29824530
          controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
          job-name: update-rules-29824530
      spec:
        containers:
        - image: registry.example.com/update:2.3.1
          imagePullPolicy: IfNotPresent
          livenessProbe:
            failureThreshold: 3
            httpGet:
              path: /health
              port: 8080
              scheme: HTTP
            initialDelaySeconds: 30
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          name: update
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
    - lastProbeTime: '2026-09-15T11:34:51Z'
      lastTransitionTime: '2026-09-15T11:34:51Z'
      message: Job has reached the specified backoff limit
      reason: BackoffLimitExceeded
      status: 'True'
      type: FailureTarget
    - lastProbeTime: '2026-09-15T11:34:51Z'
      lastTransitionTime: '2026-09-15T11:34:51Z'
      message: Job has reached the specified backoff limit
      reason: BackoffLimitExceeded
      status: 'True'
      type: Failed
    failed: 3
    ready: 0
    startTime: '2026-09-15T11:30:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-09-15T10:40:00Z'
    generation: 1
    name: update-rules
    namespace: netwatch
    resourceVersion: '9542893'
    uid: d6074dc7-27a4-4bd9-95b4-89431fd8499d
  spec:
    concurrencyPolicy: Forbid
    failedJobsHistoryLimit: 1
    jobTemplate:
      metadata: {}
      spec:
        backoffLimit: 2
        template:
          metadata: {}
          spec:
            containers:
            - image: registry.example.com/update:2.3.1
              imagePullPolicy: IfNotPresent
              livenessProbe:
                failureThreshold: 3
                httpGet:
                  path: /health
                  port: 8080
                  scheme: HTTP
                initialDelaySeconds: 30
                periodSeconds: 10
                successThreshold: 1
                timeoutSeconds: 1
              name: update
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: 30 * * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-15T11:30:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: fdaeef73f6ff1cef32e1c93f6ee10e94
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
      uid: a613b92d-1af9-4070-9cf9-4cbcc11acd5b
    resourceVersion: '9522915'
    uid: 27463727-c28e-4916-966b-2a03d5e6e804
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
    - containerID: containerd://2fa6691f8130ebe3d5fb2877258b99b2a13a3202be359a68515a53a0814dabc9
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
    podIP: 10.244.1.60
    podIPs:
    - ip: 10.244.1.60
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: c3bfb942c9e8eef6304c93101928c330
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
      uid: a613b92d-1af9-4070-9cf9-4cbcc11acd5b
    resourceVersion: '9504728'
    uid: d9c03f24-726a-4dc3-90c2-350d6a574276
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
    - containerID: containerd://40247efe4ad1a0942422ffbacea36d33446be45cf43a5d536a516eedaa9c72a0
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
    podIP: 10.244.1.191
    podIPs:
    - ip: 10.244.1.191
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    generateName: update-rules-29824530-
    labels:
      batch.kubernetes.io/controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      batch.kubernetes.io/job-name: update-rules-29824530
      controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      job-name: update-rules-29824530
    name: update-rules-29824530-blfsr
    namespace: netwatch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: update-rules-29824530
      uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  spec:
    containers:
    - image: registry.example.com/update:2.3.1
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /health
          port: 8080
          scheme: HTTP
        initialDelaySeconds: 30
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      name: update
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-2p5cv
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
    - name: kube-api-access-2p5cv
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
      lastTransitionTime: '2026-09-15T11:31:25Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:30:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:31:25Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:31:25Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:30:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://d3792ad8eb6e4ad440268dc61ee59a9ef9716f54d310b4d4e362c7e09bbbc6f8
      image: registry.example.com/update:2.3.1
      imageID: registry.example.com/update@sha256:0732099d64565f3e86debfce2b47ee5f0732099d64565f3e86debfce2b47ee5f
      lastState: {}
      name: update
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://d3792ad8eb6e4ad440268dc61ee59a9ef9716f54d310b4d4e362c7e09bbbc6f8
          exitCode: 137
          finishedAt: '2026-09-15T11:31:24Z'
          reason: Error
          startedAt: '2026-09-15T11:30:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Failed
    podIP: 10.244.1.10
    podIPs:
    - ip: 10.244.1.10
    qosClass: BestEffort
    startTime: '2026-09-15T11:30:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:31:37Z'
    generateName: update-rules-29824530-
    labels:
      batch.kubernetes.io/controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      batch.kubernetes.io/job-name: update-rules-29824530
      controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      job-name: update-rules-29824530
    name: update-rules-29824530-bw826
    namespace: netwatch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: update-rules-29824530
      uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  spec:
    containers:
    - image: registry.example.com/update:2.3.1
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /health
          port: 8080
          scheme: HTTP
        initialDelaySeconds: 30
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      name: update
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-nnqdd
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
    - name: kube-api-access-nnqdd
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
      lastTransitionTime: '2026-09-15T11:33:02Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:31:37Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:33:02Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:33:02Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:31:37Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://d25b70294aa71a952a4e61b6d730e8c95b08d08f2fd8474d7d9669bc30cca468
      image: registry.example.com/update:2.3.1
      imageID: registry.example.com/update@sha256:0732099d64565f3e86debfce2b47ee5f0732099d64565f3e86debfce2b47ee5f
      lastState: {}
      name: update
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://d25b70294aa71a952a4e61b6d730e8c95b08d08f2fd8474d7d9669bc30cca468
          exitCode: 137
          finishedAt: '2026-09-15T11:33:01Z'
          reason: Error
          startedAt: '2026-09-15T11:31:39Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Failed
    podIP: 10.244.1.141
    podIPs:
    - ip: 10.244.1.141
    qosClass: BestEffort
    startTime: '2026-09-15T11:31:37Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:33:24Z'
    generateName: update-rules-29824530-
    labels:
      batch.kubernetes.io/controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      batch.kubernetes.io/job-name: update-rules-29824530
      controller-uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
      job-name: update-rules-29824530
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: update-rules-29824530
      uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  spec:
    containers:
    - image: registry.example.com/update:2.3.1
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /health
          port: 8080
          scheme: HTTP
        initialDelaySeconds: 30
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 1
      name: update
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-ng9cc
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
    - name: kube-api-access-ng9cc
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
      lastTransitionTime: '2026-09-15T11:34:49Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:33:24Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:34:49Z'
      reason: PodFailed
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:34:49Z'
      reason: PodFailed
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:33:24Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://7ff624350cad70517e8fe44af71ba94dfa8290e6ec2243e352d54ed0673151bd
      image: registry.example.com/update:2.3.1
      imageID: registry.example.com/update@sha256:0732099d64565f3e86debfce2b47ee5f0732099d64565f3e86debfce2b47ee5f
      lastState: {}
      name: update
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://7ff624350cad70517e8fe44af71ba94dfa8290e6ec2243e352d54ed0673151bd
          exitCode: 137
          finishedAt: '2026-09-15T11:34:48Z'
          reason: Error
          startedAt: '2026-09-15T11:33:26Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Failed
    podIP: 10.244.1.106
    podIPs:
    - ip: 10.244.1.106
    qosClass: BestEffort
    startTime: '2026-09-15T11:33:24Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: update-rules-29824530-blfsr
    namespace: netwatch
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: Successfully assigned netwatch/update-rules-29824530-blfsr to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: update-rules-29824530-blfsr.18d57b1eff64f9d8
    namespace: netwatch
    resourceVersion: '9590728'
    uid: 26248b7e-3d32-423a-9a48-b6df72333e31
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-blfsr
    namespace: netwatch
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  kind: Event
  lastTimestamp: '2026-09-15T11:30:02Z'
  message: Started container update
  metadata:
    creationTimestamp: '2026-09-15T11:30:02Z'
    name: update-rules-29824530-blfsr.18d57b1f81a17c5c
    namespace: netwatch
    resourceVersion: '9370099'
    uid: 9d7ff212-0e87-4dfb-9ead-c761865fde84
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
  firstTimestamp: '2026-09-15T11:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-blfsr
    namespace: netwatch
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  kind: Event
  lastTimestamp: '2026-09-15T11:30:02Z'
  message: 'Created container: update'
  metadata:
    creationTimestamp: '2026-09-15T11:30:02Z'
    name: update-rules-29824530-blfsr.18d57b1f8eca3df7
    namespace: netwatch
    resourceVersion: '9246522'
    uid: dd88c7a7-d4d7-4db1-8918-139d31a79a8f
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
  firstTimestamp: '2026-09-15T11:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-blfsr
    namespace: netwatch
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  kind: Event
  lastTimestamp: '2026-09-15T11:30:02Z'
  message: Container image "registry.example.com/update:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:30:02Z'
    name: update-rules-29824530-blfsr.18d57b1fa12aa72b
    namespace: netwatch
    resourceVersion: '9831789'
    uid: 3072be2f-ac0d-4193-9ee2-d317e9825415
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 3
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:34Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-blfsr
    namespace: netwatch
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  kind: Event
  lastTimestamp: '2026-09-15T11:30:54Z'
  message: 'Liveness probe failed: Get "http://10.244.1.10:8080/health": dial tcp 10.244.1.10:8080: connect: connection refused'
  metadata:
    creationTimestamp: '2026-09-15T11:30:34Z'
    name: update-rules-29824530-blfsr.18d57b271bfe8946
    namespace: netwatch
    resourceVersion: '9597261'
    uid: 9eb5b2a4-480a-4fee-a580-e88788de9f18
  reason: Unhealthy
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:54Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-blfsr
    namespace: netwatch
    resourceVersion: '9605748'
    uid: 66fa9622-571f-49b2-8fbf-f5310f219d31
  kind: Event
  lastTimestamp: '2026-09-15T11:30:54Z'
  message: Container update failed liveness probe
  metadata:
    creationTimestamp: '2026-09-15T11:30:54Z'
    name: update-rules-29824530-blfsr.18d57b2b91e5f5f9
    namespace: netwatch
    resourceVersion: '9081529'
    uid: 6c3a970a-1dec-436f-b5be-8b8cc66b4542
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
  firstTimestamp: '2026-09-15T11:31:37Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: update-rules-29824530-bw826
    namespace: netwatch
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  kind: Event
  lastTimestamp: '2026-09-15T11:31:37Z'
  message: Successfully assigned netwatch/update-rules-29824530-bw826 to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:31:37Z'
    name: update-rules-29824530-bw826.18d57b35a7439b67
    namespace: netwatch
    resourceVersion: '9352042'
    uid: c8eec732-ee4e-48b9-b594-a370d537cc63
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:31:39Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-bw826
    namespace: netwatch
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  kind: Event
  lastTimestamp: '2026-09-15T11:31:39Z'
  message: Container image "registry.example.com/update:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:31:39Z'
    name: update-rules-29824530-bw826.18d57b360d736fb9
    namespace: netwatch
    resourceVersion: '9713985'
    uid: ade6fc95-3208-4a13-8439-716996eb0990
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
  firstTimestamp: '2026-09-15T11:31:39Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-bw826
    namespace: netwatch
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  kind: Event
  lastTimestamp: '2026-09-15T11:31:39Z'
  message: 'Created container: update'
  metadata:
    creationTimestamp: '2026-09-15T11:31:39Z'
    name: update-rules-29824530-bw826.18d57b361694e42f
    namespace: netwatch
    resourceVersion: '9439070'
    uid: 59da0bfc-b5ac-4070-a86a-5c941615e130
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
  firstTimestamp: '2026-09-15T11:31:39Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-bw826
    namespace: netwatch
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  kind: Event
  lastTimestamp: '2026-09-15T11:31:39Z'
  message: Started container update
  metadata:
    creationTimestamp: '2026-09-15T11:31:39Z'
    name: update-rules-29824530-bw826.18d57b361b655317
    namespace: netwatch
    resourceVersion: '9800300'
    uid: a6dd5803-203d-4b99-bd9b-437cfb82c334
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 3
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:11Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-bw826
    namespace: netwatch
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  kind: Event
  lastTimestamp: '2026-09-15T11:32:31Z'
  message: 'Liveness probe failed: Get "http://10.244.1.141:8080/health": dial tcp 10.244.1.141:8080: connect: connection refused'
  metadata:
    creationTimestamp: '2026-09-15T11:32:11Z'
    name: update-rules-29824530-bw826.18d57b3db5aad17c
    namespace: netwatch
    resourceVersion: '9048703'
    uid: a1d3ce0a-97b4-4473-921e-4a7613caf620
  reason: Unhealthy
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:32:31Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-bw826
    namespace: netwatch
    resourceVersion: '9785451'
    uid: d0e27535-6e7a-4acd-bf85-9b9823e06fbf
  kind: Event
  lastTimestamp: '2026-09-15T11:32:31Z'
  message: Container update failed liveness probe
  metadata:
    creationTimestamp: '2026-09-15T11:32:31Z'
    name: update-rules-29824530-bw826.18d57b423b9a9255
    namespace: netwatch
    resourceVersion: '9153985'
    uid: a7756bf4-9071-49d7-95ee-fe538155f81d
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
  firstTimestamp: '2026-09-15T11:33:24Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  kind: Event
  lastTimestamp: '2026-09-15T11:33:24Z'
  message: Successfully assigned netwatch/update-rules-29824530-gd9cr to node-a
  metadata:
    creationTimestamp: '2026-09-15T11:33:24Z'
    name: update-rules-29824530-gd9cr.18d57b4eae40c754
    namespace: netwatch
    resourceVersion: '9490926'
    uid: 4535b2d6-1c04-44cc-8d57-e049fb412a8c
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:33:26Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  kind: Event
  lastTimestamp: '2026-09-15T11:33:26Z'
  message: 'Created container: update'
  metadata:
    creationTimestamp: '2026-09-15T11:33:26Z'
    name: update-rules-29824530-gd9cr.18d57b4f0ef82729
    namespace: netwatch
    resourceVersion: '9134301'
    uid: 6fa067bb-27b3-4b88-a9df-7c3d09c50428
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
  firstTimestamp: '2026-09-15T11:33:26Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  kind: Event
  lastTimestamp: '2026-09-15T11:33:26Z'
  message: Container image "registry.example.com/update:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:33:26Z'
    name: update-rules-29824530-gd9cr.18d57b4f174bf784
    namespace: netwatch
    resourceVersion: '9701756'
    uid: 45855469-fcf6-40bd-bfe8-02a5c97fd9ce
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
  firstTimestamp: '2026-09-15T11:33:26Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  kind: Event
  lastTimestamp: '2026-09-15T11:33:26Z'
  message: Started container update
  metadata:
    creationTimestamp: '2026-09-15T11:33:26Z'
    name: update-rules-29824530-gd9cr.18d57b4f2245c0a9
    namespace: netwatch
    resourceVersion: '9099800'
    uid: dc72bd7e-0919-45df-9d0d-d5320d187635
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Normal
- apiVersion: v1
  count: 3
  eventTime: null
  firstTimestamp: '2026-09-15T11:33:58Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  kind: Event
  lastTimestamp: '2026-09-15T11:34:18Z'
  message: 'Liveness probe failed: Get "http://10.244.1.106:8080/health": dial tcp 10.244.1.106:8080: connect: connection refused'
  metadata:
    creationTimestamp: '2026-09-15T11:33:58Z'
    name: update-rules-29824530-gd9cr.18d57b569d5ffa54
    namespace: netwatch
    resourceVersion: '9220336'
    uid: 421049a6-42de-4690-b976-482bbf503801
  reason: Unhealthy
  reportingComponent: kubelet
  reportingInstance: node-a
  source:
    component: kubelet
    host: node-a
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:18Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{update}
    kind: Pod
    name: update-rules-29824530-gd9cr
    namespace: netwatch
    resourceVersion: '9587970'
    uid: bd9407c5-9675-4b3f-84c8-205552432fd6
  kind: Event
  lastTimestamp: '2026-09-15T11:34:18Z'
  message: Container update failed liveness probe
  metadata:
    creationTimestamp: '2026-09-15T11:34:18Z'
    name: update-rules-29824530-gd9cr.18d57b5b129e4569
    namespace: netwatch
    resourceVersion: '9241473'
    uid: 0123fdc6-160a-4765-a22d-dd1cfbf36ac8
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
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: update-rules-29824530
    namespace: netwatch
    resourceVersion: '9872069'
    uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: 'Created pod: update-rules-29824530-blfsr'
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: update-rules-29824530.18d57b1f0dad19c2
    namespace: netwatch
    resourceVersion: '9685629'
    uid: fb6009c0-9800-4472-8f84-871d846854d3
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:31:37Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: update-rules-29824530
    namespace: netwatch
    resourceVersion: '9872069'
    uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
  kind: Event
  lastTimestamp: '2026-09-15T11:31:37Z'
  message: 'Created pod: update-rules-29824530-bw826'
  metadata:
    creationTimestamp: '2026-09-15T11:31:37Z'
    name: update-rules-29824530.18d57b3594bf42c3
    namespace: netwatch
    resourceVersion: '9119417'
    uid: ea5c3b36-37ff-460a-a2d8-d27aeb369170
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:33:24Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: update-rules-29824530
    namespace: netwatch
    resourceVersion: '9872069'
    uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
  kind: Event
  lastTimestamp: '2026-09-15T11:33:24Z'
  message: 'Created pod: update-rules-29824530-gd9cr'
  metadata:
    creationTimestamp: '2026-09-15T11:33:24Z'
    name: update-rules-29824530.18d57b4eb740c67a
    namespace: netwatch
    resourceVersion: '9491378'
    uid: 68bcf37d-9352-4ecc-adda-6fffb5582ed6
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:51Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: update-rules-29824530
    namespace: netwatch
    resourceVersion: '9872069'
    uid: 2db9ff66-14e2-4f26-9c84-9a036a7d30b7
  kind: Event
  lastTimestamp: '2026-09-15T11:34:51Z'
  message: Job has reached the specified backoff limit
  metadata:
    creationTimestamp: '2026-09-15T11:34:51Z'
    name: update-rules-29824530.18d57b62c35e54b9
    namespace: netwatch
    resourceVersion: '9582535'
    uid: 71588617-2040-499a-ba6b-0b81cd1a9654
  reason: BackoffLimitExceeded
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
    name: update-rules
    namespace: netwatch
    resourceVersion: '9542893'
    uid: d6074dc7-27a4-4bd9-95b4-89431fd8499d
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: Created job update-rules-29824530
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: update-rules.18d57b1f2b47fa75
    namespace: netwatch
    resourceVersion: '9041360'
    uid: c15658a8-7382-480a-ae17-c191cd469cad
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:51Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: update-rules
    namespace: netwatch
    resourceVersion: '9542893'
    uid: d6074dc7-27a4-4bd9-95b4-89431fd8499d
  kind: Event
  lastTimestamp: '2026-09-15T11:34:51Z'
  message: 'Saw completed job: update-rules-29824530, condition: Failed'
  metadata:
    creationTimestamp: '2026-09-15T11:34:51Z'
    name: update-rules.18d57b62e3b9a267
    namespace: netwatch
    resourceVersion: '9876661'
    uid: 205f54f7-c068-48db-9b9f-ce188210f9d5
  reason: SawCompletedJob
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
    resourceVersion: '9426701'
    uid: a613b92d-1af9-4070-9cf9-4cbcc11acd5b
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
    resourceVersion: '9030825'
    uid: ad80718a-1e8f-426f-802a-d7d3f6100973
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
    resourceVersion: '9765440'
    uid: f9c08b69-70dc-4f47-8e0f-29131681d881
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
      uid: a613b92d-1af9-4070-9cf9-4cbcc11acd5b
    resourceVersion: '9379943'
    uid: 3d1215c3-85bb-46f5-a07a-6106f74835a7
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.098415Z'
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
      uid: ad80718a-1e8f-426f-802a-d7d3f6100973
    resourceVersion: '9677604'
    uid: 9ea8b889-a16d-4438-af51-34ad0758172d
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.934099Z'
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
      uid: f9c08b69-70dc-4f47-8e0f-29131681d881
    resourceVersion: '9620273'
    uid: b841d538-cbd2-4ab4-8d20-d52e1235906b
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.640766Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9404258'
    uid: 90958674-9ff1-4208-8c35-66be230489dc
  spec:
    acquireTime: '2026-08-26T12:00:20.032216Z'
    holderIdentity: cp-1_856bd2a5-9838-4421-9fe0-c03d5358145c
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.437046Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9649406'
    uid: 0d9edf72-4da2-47a6-b34f-ea262973bc9c
  spec:
    acquireTime: '2026-08-26T12:00:20.767233Z'
    holderIdentity: cp-1_362c6072-c9df-4552-8129-25120ce9daf0
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.574213Z'
kind: List
metadata:
  resourceVersion: ''
