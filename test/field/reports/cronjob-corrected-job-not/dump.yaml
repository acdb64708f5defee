apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-14T22:15:00Z'
    creationTimestamp: '2026-09-14T22:15:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
      batch.kubernetes.io/job-name: report-export-29823735
      controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
      job-name: report-export-29823735
    name: report-export-29823735
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: report-export
      uid: 93676a02-4fdc-4e1b-adcb-8cb60692dc63
    resourceVersion: '39950500'
    uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
          batch.kubernetes.io/job-name: report-export-29823735
          controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
          job-name: report-export-29823735
      spec:
        containers:
        - command:
          - python
          - -m
          - export
          image: registry.example.com/report-export:1.8.0
          imagePullPolicy: IfNotPresent
          name: export
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-14T22:15:53Z'
    conditions:
    - lastProbeTime: '2026-09-14T22:15:53Z'
      lastTransitionTime: '2026-09-14T22:15:53Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-14T22:15:53Z'
      lastTransitionTime: '2026-09-14T22:15:53Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-14T22:15:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-14T23:15:00Z'
    creationTimestamp: '2026-09-14T23:15:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
      batch.kubernetes.io/job-name: report-export-29823795
      controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
      job-name: report-export-29823795
    name: report-export-29823795
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: report-export
      uid: 93676a02-4fdc-4e1b-adcb-8cb60692dc63
    resourceVersion: '39954100'
    uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
          batch.kubernetes.io/job-name: report-export-29823795
          controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
          job-name: report-export-29823795
      spec:
        containers:
        - command:
          - python
          - -m
          - export
          image: registry.example.com/report-export:1.8.0
          imagePullPolicy: IfNotPresent
          name: export
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-14T23:15:53Z'
    conditions:
    - lastProbeTime: '2026-09-14T23:15:53Z'
      lastTransitionTime: '2026-09-14T23:15:53Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-14T23:15:53Z'
      lastTransitionTime: '2026-09-14T23:15:53Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-14T23:15:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T00:15:00Z'
    creationTimestamp: '2026-09-15T00:15:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
      batch.kubernetes.io/job-name: report-export-29823855
      controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
      job-name: report-export-29823855
    name: report-export-29823855
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: report-export
      uid: 93676a02-4fdc-4e1b-adcb-8cb60692dc63
    resourceVersion: '39957700'
    uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
          batch.kubernetes.io/job-name: report-export-29823855
          controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
          job-name: report-export-29823855
      spec:
        containers:
        - command:
          - python
          - -m
          - export
          image: registry.example.com/report-export:1.8.0
          imagePullPolicy: IfNotPresent
          name: export
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T00:15:53Z'
    conditions:
    - lastProbeTime: '2026-09-15T00:15:53Z'
      lastTransitionTime: '2026-09-15T00:15:53Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T00:15:53Z'
      lastTransitionTime: '2026-09-15T00:15:53Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T00:15:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T01:15:00Z'
    creationTimestamp: '2026-09-15T01:15:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
      batch.kubernetes.io/job-name: report-export-29823915
      controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
      job-name: report-export-29823915
    name: report-export-29823915
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: report-export
      uid: 93676a02-4fdc-4e1b-adcb-8cb60692dc63
    resourceVersion: '39961300'
    uid: b0cbc61f-3d85-4e89-8217-14298e200724
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
          batch.kubernetes.io/job-name: report-export-29823915
          controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
          job-name: report-export-29823915
      spec:
        containers:
        - command:
          - python
          - -m
          - export
          image: registry.example.com/report-export:1.9.O
          imagePullPolicy: IfNotPresent
          name: export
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
    startTime: '2026-09-15T01:15:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 3
    name: report-export
    namespace: reports
    resourceVersion: '34816000'
    uid: 93676a02-4fdc-4e1b-adcb-8cb60692dc63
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
            - command:
              - python
              - -m
              - export
              image: registry.example.com/report-export:1.9.0
              imagePullPolicy: IfNotPresent
              name: export
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: 15 * * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    active:
    - apiVersion: batch/v1
      kind: Job
      name: report-export-29823915
      namespace: reports
      resourceVersion: '39961300'
      uid: b0cbc61f-3d85-4e89-8217-14298e200724
    lastScheduleTime: '2026-09-15T01:15:00Z'
    lastSuccessfulTime: '2026-09-15T00:15:53Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T22:15:00Z'
    generateName: report-export-29823735-
    labels:
      batch.kubernetes.io/controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
      batch.kubernetes.io/job-name: report-export-29823735
      controller-uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
      job-name: report-export-29823735
    name: report-export-29823735-nzdxv
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: report-export-29823735
      uid: 60141de9-f54a-40a2-a874-66d7ad66a1bd
    resourceVersion: '39950500'
    uid: 58e25888-0a83-41be-885a-ca4690e0f4a0
  spec:
    containers:
    - command:
      - python
      - -m
      - export
      image: registry.example.com/report-export:1.8.0
      imagePullPolicy: IfNotPresent
      name: export
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-xlx44
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-xlx44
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
      lastTransitionTime: '2026-09-14T22:15:51Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T22:15:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T22:15:50Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T22:15:50Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T22:15:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://575aed2ca5c5650c8186a57611a726095eddbbbfa95976636daa2e688861fe18
      image: registry.example.com/report-export:1.8.0
      imageID: registry.example.com/report-export@sha256:5b031eee9708cbbdfab52abeb457233c99bb14590c101d586d9ff347ea974e7e
      lastState: {}
      name: export
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://575aed2ca5c5650c8186a57611a726095eddbbbfa95976636daa2e688861fe18
          exitCode: 0
          finishedAt: '2026-09-14T22:15:50Z'
          reason: Completed
          startedAt: '2026-09-14T22:15:02Z'
    hostIP: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.0.5
    podIPs:
    - ip: 10.244.0.5
    qosClass: BestEffort
    startTime: '2026-09-14T22:15:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-14T23:15:00Z'
    generateName: report-export-29823795-
    labels:
      batch.kubernetes.io/controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
      batch.kubernetes.io/job-name: report-export-29823795
      controller-uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
      job-name: report-export-29823795
    name: report-export-29823795-d8w5z
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: report-export-29823795
      uid: 7d7ddbed-d284-476c-ab88-f83dd97dc9cd
    resourceVersion: '39954100'
    uid: 6f81cf4f-7701-47bb-bbc6-7e1fc64ee6e3
  spec:
    containers:
    - command:
      - python
      - -m
      - export
      image: registry.example.com/report-export:1.8.0
      imagePullPolicy: IfNotPresent
      name: export
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-gswv7
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-gswv7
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
      lastTransitionTime: '2026-09-14T23:15:51Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:15:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:15:50Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:15:50Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-14T23:15:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://d4aac9a33ed8c56cda09dfa052828d8044b591f797ac6aa8bb2488a3d36357b6
      image: registry.example.com/report-export:1.8.0
      imageID: registry.example.com/report-export@sha256:5b031eee9708cbbdfab52abeb457233c99bb14590c101d586d9ff347ea974e7e
      lastState: {}
      name: export
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://d4aac9a33ed8c56cda09dfa052828d8044b591f797ac6aa8bb2488a3d36357b6
          exitCode: 0
          finishedAt: '2026-09-14T23:15:50Z'
          reason: Completed
          startedAt: '2026-09-14T23:15:02Z'
    hostIP: 10.0.0.12
    phase: Succeeded
    podIP: 10.244.1.241
    podIPs:
    - ip: 10.244.1.241
    qosClass: BestEffort
    startTime: '2026-09-14T23:15:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T00:15:00Z'
    generateName: report-export-29823855-
    labels:
      batch.kubernetes.io/controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
      batch.kubernetes.io/job-name: report-export-29823855
      controller-uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
      job-name: report-export-29823855
    name: report-export-29823855-jqvnb
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: report-export-29823855
      uid: 7367c28d-e1b2-44de-8767-d76c162f8a24
    resourceVersion: '39957700'
    uid: 8e485223-46b9-4991-a14e-b70db380c73a
  spec:
    containers:
    - command:
      - python
      - -m
      - export
      image: registry.example.com/report-export:1.8.0
      imagePullPolicy: IfNotPresent
      name: export
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-gh4m6
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-gh4m6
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
      lastTransitionTime: '2026-09-15T00:15:51Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:15:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:15:50Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:15:50Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:15:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://680bac63b856d0353dc9829015eabb2730e912f2f2b43abf8441aefd0299436a
      image: registry.example.com/report-export:1.8.0
      imageID: registry.example.com/report-export@sha256:5b031eee9708cbbdfab52abeb457233c99bb14590c101d586d9ff347ea974e7e
      lastState: {}
      name: export
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://680bac63b856d0353dc9829015eabb2730e912f2f2b43abf8441aefd0299436a
          exitCode: 0
          finishedAt: '2026-09-15T00:15:50Z'
          reason: Completed
          startedAt: '2026-09-15T00:15:02Z'
    hostIP: 10.0.0.12
    phase: Succeeded
    podIP: 10.244.1.127
    podIPs:
    - ip: 10.244.1.127
    qosClass: BestEffort
    startTime: '2026-09-15T00:15:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T01:15:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: report-export-29823915-
    labels:
      batch.kubernetes.io/controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
      batch.kubernetes.io/job-name: report-export-29823915
      controller-uid: b0cbc61f-3d85-4e89-8217-14298e200724
      job-name: report-export-29823915
    name: report-export-29823915-qzqbk
    namespace: reports
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: report-export-29823915
      uid: b0cbc61f-3d85-4e89-8217-14298e200724
    resourceVersion: '39961300'
    uid: 8ce6424d-bef5-4fe6-bf23-3d5f6cedd15d
  spec:
    containers:
    - command:
      - python
      - -m
      - export
      image: registry.example.com/report-export:1.9.O
      imagePullPolicy: IfNotPresent
      name: export
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-xltqs
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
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
    - name: kube-api-access-xltqs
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
      lastTransitionTime: '2026-09-15T01:15:02Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:15:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:15:00Z'
      message: 'containers with unready status: [export]'
      reason: ContainersNotReady
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:15:00Z'
      message: 'containers with unready status: [export]'
      reason: ContainersNotReady
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:15:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - image: registry.example.com/report-export:1.9.O
      imageID: ''
      lastState: {}
      name: export
      ready: false
      restartCount: 0
      started: false
      state:
        waiting:
          message: Back-off pulling image "registry.example.com/report-export:1.9.O"
          reason: ImagePullBackOff
    hostIP: 10.0.0.12
    phase: Pending
    podIP: 10.244.1.86
    podIPs:
    - ip: 10.244.1.86
    qosClass: BestEffort
    startTime: '2026-09-15T01:15:00Z'
- apiVersion: v1
  count: 129
  eventTime: null
  firstTimestamp: '2026-09-15T01:15:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{export}
    kind: Pod
    name: report-export-29823915-qzqbk
    namespace: reports
    resourceVersion: '39961300'
    uid: 8ce6424d-bef5-4fe6-bf23-3d5f6cedd15d
  kind: Event
  lastTimestamp: '2026-09-15T11:55:50Z'
  message: Pulling image "registry.example.com/report-export:1.9.O"
  metadata:
    creationTimestamp: '2026-09-15T01:15:02Z'
    name: report-export-29823915-qzqbk.18d5599018e96c4a
    namespace: reports
    resourceVersion: '39961302'
    uid: 4e7ed827-455a-4762-b428-a656b3ee4d3b
  reason: Pulling
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 2840
  eventTime: null
  firstTimestamp: '2026-09-15T01:15:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{export}
    kind: Pod
    name: report-export-29823915-qzqbk
    namespace: reports
    resourceVersion: '39961300'
    uid: 8ce6424d-bef5-4fe6-bf23-3d5f6cedd15d
  kind: Event
  lastTimestamp: '2026-09-15T11:58:25Z'
  message: Back-off pulling image "registry.example.com/report-export:1.9.O"
  metadata:
    creationTimestamp: '2026-09-15T01:15:04Z'
    name: report-export-29823915-qzqbk.18d5599089b1ef72
    namespace: reports
    resourceVersion: '39961304'
    uid: 314d3441-b8a6-471f-9ee3-4dc43b048a8b
  reason: BackOff
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Normal
- apiVersion: v1
  count: 2818
  eventTime: null
  firstTimestamp: '2026-09-15T01:15:04Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{export}
    kind: Pod
    name: report-export-29823915-qzqbk
    namespace: reports
    resourceVersion: '39961300'
    uid: 8ce6424d-bef5-4fe6-bf23-3d5f6cedd15d
  kind: Event
  lastTimestamp: '2026-09-15T11:53:25Z'
  message: 'Error: ImagePullBackOff'
  metadata:
    creationTimestamp: '2026-09-15T01:15:04Z'
    name: report-export-29823915-qzqbk.18d559908dcce001
    namespace: reports
    resourceVersion: '39961304'
    uid: f36cb62b-892e-4161-be2d-740a1e9b23bc
  reason: Failed
  reportingComponent: kubelet
  reportingInstance: worker-2
  source:
    component: kubelet
    host: worker-2
  type: Warning
- apiVersion: v1
  count: 11
  eventTime: null
  firstTimestamp: '2026-09-15T02:15:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: report-export
    namespace: reports
    resourceVersion: '34816000'
    uid: 93676a02-4fdc-4e1b-adcb-8cb60692dc63
  kind: Event
  lastTimestamp: '2026-09-15T11:15:00Z'
  message: Not starting job because prior execution is running and concurrency policy is Forbid
  metadata:
    creationTimestamp: '2026-09-15T02:15:00Z'
    name: report-export.18d55cd5ecb01eef
    namespace: reports
    resourceVersion: '39964900'
    uid: 3764fbda-3108-4448-af65-fafab0ae8f08
  reason: JobAlreadyActive
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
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
      uid: 7daa39f0-c0b6-4ce2-9e53-790aa34b6cf6
    resourceVersion: '29632000'
    uid: 2053da42-f1af-4b65-b289-f2244ac9778d
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.580238Z'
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
      uid: 5738811d-70c2-403f-ba8d-03aa782a65e0
    resourceVersion: '29632000'
    uid: 48ca7651-92f5-4f7b-8323-d342df6a8f93
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:58.107570Z'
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
      uid: d2762bdc-1d34-408e-ba4c-75d4dc99e04c
    resourceVersion: '29632000'
    uid: f0e98b3b-40a2-4c60-8d27-0659f72ada9b
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.193319Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '29632000'
    uid: 4d6168bd-2def-4193-9c62-b3a23a3c563e
  spec:
    acquireTime: '2026-08-26T12:00:00.014835Z'
    holderIdentity: control-1_b97e6703-46c8-4dfe-bbf4-7042bd1531c8
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.310636Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '29632000'
    uid: 0ba6eab9-4639-447b-a067-bdac88bd13d1
  spec:
    acquireTime: '2026-08-26T12:00:00.057174Z'
    holderIdentity: control-1_864e9a13-c29c-4c0c-ba02-eaec96ef2ad6
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.742411Z'
kind: List
metadata:
  resourceVersion: ''
