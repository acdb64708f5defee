apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-14T23:59:22Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
      batch.kubernetes.io/job-name: certs-7be41
      controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
      job-name: certs-7be41
    name: certs-7be41
    namespace: gitops-local
    ownerReferences:
    - apiVersion: fleet.cattle.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: GitRepo
      name: certs
      uid: 4c0b0f70-d6bb-4b67-a2f7-e7f9c9bf34ca
    resourceVersion: '9575144'
    uid: ab200eff-1724-45b3-8802-0ffdfa281648
  spec:
    backoffLimit: 0
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
          batch.kubernetes.io/job-name: certs-7be41
          controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
          job-name: certs-7be41
      spec:
        containers:
        - image: registry.example.com/render:2.3.1
          imagePullPolicy: IfNotPresent
          name: render
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-14T23:59:22Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-14T23:59:28Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
      batch.kubernetes.io/job-name: cloud-provider-7be41
      controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
      job-name: cloud-provider-7be41
    name: cloud-provider-7be41
    namespace: gitops-local
    ownerReferences:
    - apiVersion: fleet.cattle.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: GitRepo
      name: cloud-provider
      uid: 313b259a-54b5-4e2d-9e30-8b51cabd4f53
    resourceVersion: '9516101'
    uid: a7913051-341a-43ee-b999-4f1858457b3a
  spec:
    backoffLimit: 0
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
          batch.kubernetes.io/job-name: cloud-provider-7be41
          controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
          job-name: cloud-provider-7be41
      spec:
        containers:
        - image: registry.example.com/render:2.3.1
          imagePullPolicy: IfNotPresent
          name: render
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-14T23:59:28Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-14T23:59:50Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
      batch.kubernetes.io/job-name: dns-records-7be41
      controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
      job-name: dns-records-7be41
    name: dns-records-7be41
    namespace: gitops-local
    ownerReferences:
    - apiVersion: fleet.cattle.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: GitRepo
      name: dns-records
      uid: 77cc40da-5218-48f4-973c-8a36290d2ec3
    resourceVersion: '9006927'
    uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
  spec:
    backoffLimit: 0
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
          batch.kubernetes.io/job-name: dns-records-7be41
          controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
          job-name: dns-records-7be41
      spec:
        containers:
        - image: registry.example.com/render:2.3.1
          imagePullPolicy: IfNotPresent
          name: render
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-14T23:59:50Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-14T23:59:29Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
      batch.kubernetes.io/job-name: metrics-7be41
      controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
      job-name: metrics-7be41
    name: metrics-7be41
    namespace: gitops-local
    ownerReferences:
    - apiVersion: fleet.cattle.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: GitRepo
      name: metrics
      uid: 207c9f6c-a012-45b8-aa64-3531b7daea11
    resourceVersion: '9223726'
    uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
  spec:
    backoffLimit: 0
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
          batch.kubernetes.io/job-name: metrics-7be41
          controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
          job-name: metrics-7be41
      spec:
        containers:
        - image: registry.example.com/render:2.3.1
          imagePullPolicy: IfNotPresent
          name: render
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-14T23:59:29Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T23:59:22Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: certs-7be41-
    labels:
      batch.kubernetes.io/controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
      batch.kubernetes.io/job-name: certs-7be41
      controller-uid: ab200eff-1724-45b3-8802-0ffdfa281648
      job-name: certs-7be41
    name: certs-7be41-hxs2p
    namespace: gitops-local
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: certs-7be41
      uid: ab200eff-1724-45b3-8802-0ffdfa281648
    resourceVersion: '9489783'
    uid: 7bffb6a4-0ef6-4f4f-8ea4-dc667e3a46a3
  spec:
    containers:
    - image: registry.example.com/render:2.3.1
      imagePullPolicy: IfNotPresent
      name: render
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-6skjf
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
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
    - name: kube-api-access-6skjf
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
      lastTransitionTime: '2026-09-14T23:59:22Z'
      message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T23:59:28Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: cloud-provider-7be41-
    labels:
      batch.kubernetes.io/controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
      batch.kubernetes.io/job-name: cloud-provider-7be41
      controller-uid: a7913051-341a-43ee-b999-4f1858457b3a
      job-name: cloud-provider-7be41
    name: cloud-provider-7be41-lltw4
    namespace: gitops-local
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: cloud-provider-7be41
      uid: a7913051-341a-43ee-b999-4f1858457b3a
    resourceVersion: '9199167'
    uid: 0be0a71d-0197-45ee-9bc6-b08b4ce76f14
  spec:
    containers:
    - image: registry.example.com/render:2.3.1
      imagePullPolicy: IfNotPresent
      name: render
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cz6sc
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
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
    - name: kube-api-access-cz6sc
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
      lastTransitionTime: '2026-09-14T23:59:28Z'
      message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T23:59:50Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: dns-records-7be41-
    labels:
      batch.kubernetes.io/controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
      batch.kubernetes.io/job-name: dns-records-7be41
      controller-uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
      job-name: dns-records-7be41
    name: dns-records-7be41-xrlqp
    namespace: gitops-local
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: dns-records-7be41
      uid: bc0e0865-dce5-4d7d-997f-7df08a1f7883
    resourceVersion: '9772319'
    uid: aebe1773-0bbe-47a8-9c13-aef3054367ba
  spec:
    containers:
    - image: registry.example.com/render:2.3.1
      imagePullPolicy: IfNotPresent
      name: render
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-9xgmw
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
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
    - name: kube-api-access-9xgmw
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
      lastTransitionTime: '2026-09-14T23:59:50Z'
      message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T23:59:29Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: metrics-7be41-
    labels:
      batch.kubernetes.io/controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
      batch.kubernetes.io/job-name: metrics-7be41
      controller-uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
      job-name: metrics-7be41
    name: metrics-7be41-m6mqs
    namespace: gitops-local
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: metrics-7be41
      uid: 08ad794c-24fd-4172-a5c6-9b8ec1d6023d
    resourceVersion: '9867942'
    uid: 5aecfabb-4afa-4e69-8a05-9e92d3a43d90
  spec:
    containers:
    - image: registry.example.com/render:2.3.1
      imagePullPolicy: IfNotPresent
      name: render
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-2hpps
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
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
    - name: kube-api-access-2hpps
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
      lastTransitionTime: '2026-09-14T23:59:29Z'
      message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 9088ec8ad3f13f1915d4e7c20e9bac31
      kubernetes.io/config.source: file
    creationTimestamp: '2026-09-14T23:00:00Z'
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
      uid: ff02f2b1-77d5-459d-a9cd-2483d0f11e05
    resourceVersion: '9403817'
    uid: dabcf004-4d9c-4671-adc1-0021271ad4c0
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
      lastTransitionTime: '2026-09-14T23:00:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:10Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:10Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://585bc3add4d1e96987d8891723f15ddff14f10cbc8b6be1f531f98d1e7e2e607
      image: registry.example.com/kube-controller-manager:v1.34.2
      imageID: registry.example.com/kube-controller-manager@sha256:9d86b56b42d55e05ad0925f7093977ae9d86b56b42d55e05ad0925f7093977ae
      lastState: {}
      name: kube-controller-manager
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-14T23:00:02Z'
    hostIP: 10.0.0.10
    hostIPs:
    - ip: 10.0.0.10
    phase: Running
    podIP: 10.244.1.164
    podIPs:
    - ip: 10.244.1.164
    qosClass: BestEffort
    startTime: '2026-09-14T23:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 58b08f1f73b3a2cfc6bbf6582f87a429
      kubernetes.io/config.source: file
    creationTimestamp: '2026-09-14T23:00:00Z'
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
      uid: ff02f2b1-77d5-459d-a9cd-2483d0f11e05
    resourceVersion: '9244990'
    uid: daab2302-248a-4edf-9417-bb4319fcafba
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
      lastTransitionTime: '2026-09-14T23:00:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:10Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:10Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://2afc54b088d66a76caab2b8d67093677e772436e3562efe92715818dc8ee3c6e
      image: registry.example.com/kube-scheduler:v1.34.2
      imageID: registry.example.com/kube-scheduler@sha256:0059e0c9be615d9a9dfcbe1aafd2113b0059e0c9be615d9a9dfcbe1aafd2113b
      lastState: {}
      name: kube-scheduler
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-14T23:00:02Z'
    hostIP: 10.0.0.10
    hostIPs:
    - ip: 10.0.0.10
    phase: Running
    podIP: 10.244.1.158
    podIPs:
    - ip: 10.244.1.158
    qosClass: BestEffort
    startTime: '2026-09-14T23:00:00Z'
- apiVersion: v1
  count: 145
  eventTime: null
  firstTimestamp: '2026-09-14T23:59:22Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: certs-7be41-hxs2p
    namespace: gitops-local
    resourceVersion: '9489783'
    uid: 7bffb6a4-0ef6-4f4f-8ea4-dc667e3a46a3
  kind: Event
  lastTimestamp: '2026-09-15T11:59:02Z'
  message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
  metadata:
    creationTimestamp: '2026-09-14T23:59:22Z'
    name: certs-7be41-hxs2p.18d5556f2f422085
    namespace: gitops-local
    resourceVersion: '9522375'
    uid: 3f1efd5b-7dca-4202-b34e-d4fa24f8c385
  reason: FailedScheduling
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Warning
- apiVersion: v1
  count: 145
  eventTime: null
  firstTimestamp: '2026-09-14T23:59:28Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: cloud-provider-7be41-lltw4
    namespace: gitops-local
    resourceVersion: '9199167'
    uid: 0be0a71d-0197-45ee-9bc6-b08b4ce76f14
  kind: Event
  lastTimestamp: '2026-09-15T11:59:08Z'
  message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
  metadata:
    creationTimestamp: '2026-09-14T23:59:28Z'
    name: cloud-provider-7be41-lltw4.18d555708f8ac33e
    namespace: gitops-local
    resourceVersion: '9689978'
    uid: c417857d-9bd2-4202-b99d-149eebe2eb3b
  reason: FailedScheduling
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Warning
- apiVersion: v1
  count: 145
  eventTime: null
  firstTimestamp: '2026-09-14T23:59:50Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: dns-records-7be41-xrlqp
    namespace: gitops-local
    resourceVersion: '9772319'
    uid: aebe1773-0bbe-47a8-9c13-aef3054367ba
  kind: Event
  lastTimestamp: '2026-09-15T11:59:30Z'
  message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
  metadata:
    creationTimestamp: '2026-09-14T23:59:50Z'
    name: dns-records-7be41-xrlqp.18d555758f634c01
    namespace: gitops-local
    resourceVersion: '9507690'
    uid: 82b85bb8-180e-4b0d-bb51-8504cf0061ca
  reason: FailedScheduling
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Warning
- apiVersion: v1
  count: 145
  eventTime: null
  firstTimestamp: '2026-09-14T23:59:29Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: metrics-7be41-m6mqs
    namespace: gitops-local
    resourceVersion: '9867942'
    uid: 5aecfabb-4afa-4e69-8a05-9e92d3a43d90
  kind: Event
  lastTimestamp: '2026-09-15T11:59:09Z'
  message: '0/3 nodes are available: 3 node(s) had untolerated taint {node.cloudprovider.kubernetes.io/uninitialized: true}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
  metadata:
    creationTimestamp: '2026-09-14T23:59:29Z'
    name: metrics-7be41-m6mqs.18d55570b623d0e9
    namespace: gitops-local
    resourceVersion: '9284895'
    uid: fbfa3797-80f5-44a3-956e-cb72675ad461
  reason: FailedScheduling
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Warning
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: '2026-09-14T23:00:00Z'
    labels:
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: cp-1
      kubernetes.io/os: linux
      node-role.kubernetes.io/control-plane: ''
    name: cp-1
    resourceVersion: '9308640'
    uid: ff02f2b1-77d5-459d-a9cd-2483d0f11e05
  spec:
    taints:
    - effect: NoSchedule
      key: node.cloudprovider.kubernetes.io/uninitialized
      value: 'true'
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
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: 'False'
      type: MemoryPressure
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: 'False'
      type: DiskPressure
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: 'False'
      type: PIDPressure
    - lastHeartbeatTime: '2026-09-15T11:58:50Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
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
    creationTimestamp: '2026-09-14T23:00:00Z'
    labels:
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-a
      kubernetes.io/os: linux
    name: node-a
    resourceVersion: '9241648'
    uid: d9c57c3c-c899-44cc-9ad0-a51c782ab465
  spec:
    taints:
    - effect: NoSchedule
      key: node.cloudprovider.kubernetes.io/uninitialized
      value: 'true'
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
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: 'False'
      type: MemoryPressure
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: 'False'
      type: DiskPressure
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: 'False'
      type: PIDPressure
    - lastHeartbeatTime: '2026-09-15T11:58:10Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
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
    creationTimestamp: '2026-09-14T23:00:00Z'
    labels:
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-b
      kubernetes.io/os: linux
    name: node-b
    resourceVersion: '9844561'
    uid: 00b09f63-7b48-4ae2-af96-781fadc70e94
  spec:
    taints:
    - effect: NoSchedule
      key: node.cloudprovider.kubernetes.io/uninitialized
      value: 'true'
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
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: 'False'
      type: MemoryPressure
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: 'False'
      type: DiskPressure
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: 'False'
      type: PIDPressure
    - lastHeartbeatTime: '2026-09-15T11:57:30Z'
      lastTransitionTime: '2026-09-14T23:00:00Z'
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
    creationTimestamp: '2026-09-14T23:00:00Z'
    name: cp-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: cp-1
      uid: ff02f2b1-77d5-459d-a9cd-2483d0f11e05
    resourceVersion: '9874244'
    uid: c7a4084b-200a-4258-a64c-add58c5b45df
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.796800Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-09-14T23:00:00Z'
    name: node-a
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: node-a
      uid: d9c57c3c-c899-44cc-9ad0-a51c782ab465
    resourceVersion: '9446802'
    uid: 40e898f2-affc-4247-a04b-4496b44678f9
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.280414Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-09-14T23:00:00Z'
    name: node-b
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: node-b
      uid: 00b09f63-7b48-4ae2-af96-781fadc70e94
    resourceVersion: '9686190'
    uid: 3eb62c1c-5ba4-4881-87fd-7d46cc858ee3
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.756851Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-09-14T23:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9380037'
    uid: e5a2ae93-a8c5-4dac-95de-2f14a3262bd0
  spec:
    acquireTime: '2026-09-14T23:00:20.449307Z'
    holderIdentity: cp-1_7c23aa42-7ac3-4af8-9200-866c4d4417ea
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.653644Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-09-14T23:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9637744'
    uid: 4001bd9b-4b01-4c9f-a7ec-c7ee126e90a3
  spec:
    acquireTime: '2026-09-14T23:00:20.219938Z'
    holderIdentity: cp-1_02f04abf-a845-463a-83d6-1cbf951bcb26
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.998001Z'
kind: List
metadata:
  resourceVersion: ''
