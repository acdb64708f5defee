apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-15T11:29:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
      batch.kubernetes.io/job-name: owdev-install-packages
      controller-uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
      job-name: owdev-install-packages
    name: owdev-install-packages
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
  spec:
    activeDeadlineSeconds: 900
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
          batch.kubernetes.io/job-name: owdev-install-packages
          controller-uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
          job-name: owdev-install-packages
      spec:
        containers:
        - command:
          - /bin/bash
          - -c
          - . /task/myTask.sh
          env:
          - name: WHISK_AUTH
            valueFrom:
              secretKeyRef:
                key: system
                name: owdev-whisk.auth
          image: openwhisk/ow-utils:1.0.0
          imagePullPolicy: IfNotPresent
          name: install-packages
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
          - mountPath: /task
            name: task-dir
        dnsPolicy: ClusterFirst
        initContainers:
        - command:
          - sh
          - -c
          - until wget -qO- $READINESS_URL | grep -q up; do sleep 5; done
          env:
          - name: READINESS_URL
            value: http://owdev-controller:8080/invokers
          image: busybox:1.36
          imagePullPolicy: IfNotPresent
          name: wait-for-healthy-invoker
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
        volumes:
        - configMap:
            defaultMode: 493
            name: owdev-install-packages-cm
          name: task-dir
  status:
    conditions:
    - lastProbeTime: '2026-09-15T11:44:32Z'
      lastTransitionTime: '2026-09-15T11:44:32Z'
      message: Job was active longer than specified deadline
      reason: DeadlineExceeded
      status: 'True'
      type: FailureTarget
    - lastProbeTime: '2026-09-15T11:44:32Z'
      lastTransitionTime: '2026-09-15T11:44:32Z'
      message: Job was active longer than specified deadline
      reason: DeadlineExceeded
      status: 'True'
      type: Failed
    failed: 1
    ready: 0
    startTime: '2026-09-15T11:29:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:29:00Z'
    name: owdev-invoker-0
    namespace: openwhisk
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: owdev-invoker
      uid: ff69723d-584f-485b-a697-384d801e8690
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  spec:
    containers:
    - image: openwhisk/invoker:1.0.0
      imagePullPolicy: IfNotPresent
      name: invoker
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-bdp8f
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    initContainers:
    - command:
      - ansible-playbook
      - /invoker-scripts/playbook.yml
      image: openwhisk/ow-utils:1.0.0
      imagePullPolicy: IfNotPresent
      name: docker-pull-runtimes
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-bdp8f
        readOnly: true
    nodeName: worker-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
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
    - name: kube-api-access-bdp8f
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
      lastTransitionTime: '2026-09-15T11:29:02Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:29:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:51:04Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:51:04Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:29:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://8d49fe3f2ca8f78384182d353e711433bd90b81afbe0e6b8ee0f65a82a131c1f
      image: openwhisk/invoker:1.0.0
      imageID: openwhisk/invoker@sha256:d7514eff999248fb6d6186c34693d20c7a1e3aa5a49e04f4203d80441ac961c0
      lastState: {}
      name: invoker
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T11:51:04Z'
    hostIP: 10.0.0.12
    initContainerStatuses:
    - containerID: containerd://b25f13dfb8d49848702ba49f18fdd2b979e5c9aa592a35497ba109d08567c805
      image: openwhisk/ow-utils:1.0.0
      imageID: openwhisk/ow-utils@sha256:f090f5b74240aeb845d5d69c4f38edc63d3ef1e83920d6c9599f842d57e5d575
      lastState: {}
      name: docker-pull-runtimes
      ready: true
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://b25f13dfb8d49848702ba49f18fdd2b979e5c9aa592a35497ba109d08567c805
          exitCode: 0
          finishedAt: '2026-09-15T11:51:00Z'
          reason: Completed
          startedAt: '2026-09-15T11:29:04Z'
    phase: Running
    podIP: 10.244.1.103
    podIPs:
    - ip: 10.244.1.103
    qosClass: BestEffort
    startTime: '2026-09-15T11:29:00Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: owdev-install-packages-z4c9q
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: e53f9644-b39e-4df2-9c0a-1febf7eae66e
  kind: Event
  lastTimestamp: '2026-09-15T11:29:00Z'
  message: Successfully assigned openwhisk/owdev-install-packages-z4c9q to worker-2
  metadata:
    creationTimestamp: '2026-09-15T11:29:00Z'
    name: owdev-install-packages-z4c9q.18d57b113a498471
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: ea163354-a35f-49c1-9804-95628972abbd
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:03Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{wait-for-healthy-invoker}
    kind: Pod
    name: owdev-install-packages-z4c9q
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: e53f9644-b39e-4df2-9c0a-1febf7eae66e
  kind: Event
  lastTimestamp: '2026-09-15T11:29:03Z'
  message: 'Created container: wait-for-healthy-invoker'
  metadata:
    creationTimestamp: '2026-09-15T11:29:03Z'
    name: owdev-install-packages-z4c9q.18d57b11e26566f4
    namespace: openwhisk
    resourceVersion: '39998143'
    uid: f780ef2f-664d-4922-a590-fd3cad6ecc57
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:03Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{wait-for-healthy-invoker}
    kind: Pod
    name: owdev-install-packages-z4c9q
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: e53f9644-b39e-4df2-9c0a-1febf7eae66e
  kind: Event
  lastTimestamp: '2026-09-15T11:29:03Z'
  message: Container image "busybox:1.36" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:29:03Z'
    name: owdev-install-packages-z4c9q.18d57b11e285a809
    namespace: openwhisk
    resourceVersion: '39998143'
    uid: fbcdbf5e-902f-4465-8b57-07209cd8758b
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:03Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{wait-for-healthy-invoker}
    kind: Pod
    name: owdev-install-packages-z4c9q
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: e53f9644-b39e-4df2-9c0a-1febf7eae66e
  kind: Event
  lastTimestamp: '2026-09-15T11:29:03Z'
  message: Started container wait-for-healthy-invoker
  metadata:
    creationTimestamp: '2026-09-15T11:29:03Z'
    name: owdev-install-packages-z4c9q.18d57b11e9492a64
    namespace: openwhisk
    resourceVersion: '39998143'
    uid: 6e3255a8-cbd5-4c86-b739-36e954e38579
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:44:00Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{wait-for-healthy-invoker}
    kind: Pod
    name: owdev-install-packages-z4c9q
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: e53f9644-b39e-4df2-9c0a-1febf7eae66e
  kind: Event
  lastTimestamp: '2026-09-15T11:44:00Z'
  message: Stopping container wait-for-healthy-invoker
  metadata:
    creationTimestamp: '2026-09-15T11:44:00Z'
    name: owdev-install-packages-z4c9q.18d57be2b74ba827
    namespace: openwhisk
    resourceVersion: '39999040'
    uid: 64215e66-5fc6-4cd0-b21e-8b1f38958939
  reason: Killing
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: owdev-install-packages
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
  kind: Event
  lastTimestamp: '2026-09-15T11:29:00Z'
  message: 'Created pod: owdev-install-packages-z4c9q'
  metadata:
    creationTimestamp: '2026-09-15T11:29:00Z'
    name: owdev-install-packages.18d57b1106f9a895
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 82bbad84-38d5-401f-823c-ad9d193e4783
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:44:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: owdev-install-packages
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
  kind: Event
  lastTimestamp: '2026-09-15T11:44:00Z'
  message: 'Deleted pod: owdev-install-packages-z4c9q'
  metadata:
    creationTimestamp: '2026-09-15T11:44:00Z'
    name: owdev-install-packages.18d57be2c24770a7
    namespace: openwhisk
    resourceVersion: '39999040'
    uid: b00ac64c-949c-48d4-8ed8-a80d84cfee39
  reason: SuccessfulDelete
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:44:32Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: owdev-install-packages
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 2775ee42-a89e-42f2-80af-bf3f3df51967
  kind: Event
  lastTimestamp: '2026-09-15T11:44:32Z'
  message: Job was active longer than specified deadline
  metadata:
    creationTimestamp: '2026-09-15T11:44:32Z'
    name: owdev-install-packages.18d57bea237713df
    namespace: openwhisk
    resourceVersion: '39999072'
    uid: b0c07fcc-96ad-44df-adf7-5924c5b8386b
  reason: DeadlineExceeded
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:29:00Z'
  message: Successfully assigned openwhisk/owdev-invoker-0 to worker-2
  metadata:
    creationTimestamp: '2026-09-15T11:29:00Z'
    name: owdev-invoker-0.18d57b111a42daee
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 34f541c0-c8c5-4b2a-b490-adeb57d337d3
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{docker-pull-runtimes}
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:29:04Z'
  message: Started container docker-pull-runtimes
  metadata:
    creationTimestamp: '2026-09-15T11:29:04Z'
    name: owdev-invoker-0.18d57b120aacfd37
    namespace: openwhisk
    resourceVersion: '39998144'
    uid: ccd015c1-ad59-40dd-9bff-3142a5e15b55
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{docker-pull-runtimes}
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:29:04Z'
  message: Container image "openwhisk/ow-utils:1.0.0" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:29:04Z'
    name: owdev-invoker-0.18d57b1211ace515
    namespace: openwhisk
    resourceVersion: '39998144'
    uid: 0b705933-4cde-4b6b-9132-567c51a40d2a
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:29:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.initContainers{docker-pull-runtimes}
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:29:04Z'
  message: 'Created container: docker-pull-runtimes'
  metadata:
    creationTimestamp: '2026-09-15T11:29:04Z'
    name: owdev-invoker-0.18d57b122892161e
    namespace: openwhisk
    resourceVersion: '39998144'
    uid: d963dc72-05c8-434b-9d76-3a66b5f59cb0
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:51:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{invoker}
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:51:04Z'
  message: Container image "openwhisk/invoker:1.0.0" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:51:04Z'
    name: owdev-invoker-0.18d57c45551939d8
    namespace: openwhisk
    resourceVersion: '39999464'
    uid: f55dce6d-6d26-4b37-8f52-42d354bbbcf8
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:51:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{invoker}
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:51:04Z'
  message: Started container invoker
  metadata:
    creationTimestamp: '2026-09-15T11:51:04Z'
    name: owdev-invoker-0.18d57c4556a79ed0
    namespace: openwhisk
    resourceVersion: '39999464'
    uid: 6ea05d13-a845-44c3-a3f6-6c612fb70dab
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:51:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{invoker}
    kind: Pod
    name: owdev-invoker-0
    namespace: openwhisk
    resourceVersion: '39998140'
    uid: 592c1107-2444-4301-baeb-286bf0d0270f
  kind: Event
  lastTimestamp: '2026-09-15T11:51:04Z'
  message: 'Created container: invoker'
  metadata:
    creationTimestamp: '2026-09-15T11:51:04Z'
    name: owdev-invoker-0.18d57c45686bdb99
    namespace: openwhisk
    resourceVersion: '39999464'
    uid: a137f8e4-67b1-4040-8c39-b9253b5ae288
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: worker-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-1
      uid: dcd5bfae-abb3-46a7-8329-97801d2c2721
    resourceVersion: '29632000'
    uid: 75220646-3273-45bf-9373-bf4d5da49cb9
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:53.196041Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: worker-2
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-2
      uid: 647dc392-9c7e-4575-a37d-dcd698d3148b
    resourceVersion: '29632000'
    uid: 503b4078-a39c-4ec6-b746-4c02871854c1
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:59.513261Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: worker-3
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-3
      uid: d051267f-2c2a-434b-9e0b-7b01753659ef
    resourceVersion: '29632000'
    uid: d873dad9-5a1b-4f0e-9911-96dc1d3e503a
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.615519Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '29632000'
    uid: cf08ea54-b429-4924-8098-675047419b48
  spec:
    acquireTime: '2026-08-26T12:00:00.834674Z'
    holderIdentity: control-1_e212ab7c-9d36-4cb6-bcc5-7be00779250a
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.215780Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '29632000'
    uid: df3a098a-ccac-4fb5-9a0c-6c0493cd1291
  spec:
    acquireTime: '2026-08-26T12:00:00.562968Z'
    holderIdentity: control-1_6df72cd3-979a-4051-b317-591a3283daa4
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.065602Z'
kind: List
metadata:
  resourceVersion: ''
