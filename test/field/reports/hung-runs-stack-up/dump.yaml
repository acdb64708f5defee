apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T00:17:00Z'
    creationTimestamp: '2026-09-15T00:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
      batch.kubernetes.io/job-name: resource-scan-29823857
      controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
      job-name: resource-scan-29823857
    name: resource-scan-29823857
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9745304'
    uid: 83be4390-0e28-46fc-a960-42fb126e3664
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
          batch.kubernetes.io/job-name: resource-scan-29823857
          controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
          job-name: resource-scan-29823857
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T00:18:38Z'
    conditions:
    - lastProbeTime: '2026-09-15T00:18:38Z'
      lastTransitionTime: '2026-09-15T00:18:38Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T00:18:38Z'
      lastTransitionTime: '2026-09-15T00:18:38Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T00:17:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T01:17:00Z'
    creationTimestamp: '2026-09-15T01:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
      batch.kubernetes.io/job-name: resource-scan-29823917
      controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
      job-name: resource-scan-29823917
    name: resource-scan-29823917
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9638661'
    uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
          batch.kubernetes.io/job-name: resource-scan-29823917
          controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
          job-name: resource-scan-29823917
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T01:18:38Z'
    conditions:
    - lastProbeTime: '2026-09-15T01:18:38Z'
      lastTransitionTime: '2026-09-15T01:18:38Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T01:18:38Z'
      lastTransitionTime: '2026-09-15T01:18:38Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T01:17:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T02:17:00Z'
    creationTimestamp: '2026-09-15T02:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
      batch.kubernetes.io/job-name: resource-scan-29823977
      controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
      job-name: resource-scan-29823977
    name: resource-scan-29823977
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9581830'
    uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
          batch.kubernetes.io/job-name: resource-scan-29823977
          controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
          job-name: resource-scan-29823977
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T02:18:38Z'
    conditions:
    - lastProbeTime: '2026-09-15T02:18:38Z'
      lastTransitionTime: '2026-09-15T02:18:38Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T02:18:38Z'
      lastTransitionTime: '2026-09-15T02:18:38Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T02:17:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T03:17:00Z'
    creationTimestamp: '2026-09-15T03:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
      batch.kubernetes.io/job-name: resource-scan-29824037
      controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
      job-name: resource-scan-29824037
    name: resource-scan-29824037
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9118507'
    uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
          batch.kubernetes.io/job-name: resource-scan-29824037
          controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
          job-name: resource-scan-29824037
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T03:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T04:17:00Z'
    creationTimestamp: '2026-09-15T04:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
      batch.kubernetes.io/job-name: resource-scan-29824097
      controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
      job-name: resource-scan-29824097
    name: resource-scan-29824097
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9812625'
    uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
          batch.kubernetes.io/job-name: resource-scan-29824097
          controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
          job-name: resource-scan-29824097
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T04:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T05:17:00Z'
    creationTimestamp: '2026-09-15T05:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
      batch.kubernetes.io/job-name: resource-scan-29824157
      controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
      job-name: resource-scan-29824157
    name: resource-scan-29824157
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9882349'
    uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
          batch.kubernetes.io/job-name: resource-scan-29824157
          controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
          job-name: resource-scan-29824157
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T05:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T06:17:00Z'
    creationTimestamp: '2026-09-15T06:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
      batch.kubernetes.io/job-name: resource-scan-29824217
      controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
      job-name: resource-scan-29824217
    name: resource-scan-29824217
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9468470'
    uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
          batch.kubernetes.io/job-name: resource-scan-29824217
          controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
          job-name: resource-scan-29824217
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T06:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T07:17:00Z'
    creationTimestamp: '2026-09-15T07:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
      batch.kubernetes.io/job-name: resource-scan-29824277
      controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
      job-name: resource-scan-29824277
    name: resource-scan-29824277
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9158265'
    uid: 57a56e3f-0656-4c82-8388-715571afd1d8
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
          batch.kubernetes.io/job-name: resource-scan-29824277
          controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
          job-name: resource-scan-29824277
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T07:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T08:17:00Z'
    creationTimestamp: '2026-09-15T08:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
      batch.kubernetes.io/job-name: resource-scan-29824337
      controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
      job-name: resource-scan-29824337
    name: resource-scan-29824337
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9654960'
    uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
          batch.kubernetes.io/job-name: resource-scan-29824337
          controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
          job-name: resource-scan-29824337
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T08:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T09:17:00Z'
    creationTimestamp: '2026-09-15T09:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
      batch.kubernetes.io/job-name: resource-scan-29824397
      controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
      job-name: resource-scan-29824397
    name: resource-scan-29824397
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9374167'
    uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
          batch.kubernetes.io/job-name: resource-scan-29824397
          controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
          job-name: resource-scan-29824397
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T09:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T10:17:00Z'
    creationTimestamp: '2026-09-15T10:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
      batch.kubernetes.io/job-name: resource-scan-29824457
      controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
      job-name: resource-scan-29824457
    name: resource-scan-29824457
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9775455'
    uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
          batch.kubernetes.io/job-name: resource-scan-29824457
          controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
          job-name: resource-scan-29824457
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T10:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:17:00Z'
    creationTimestamp: '2026-09-15T11:17:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
      batch.kubernetes.io/job-name: resource-scan-29824517
      controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
      job-name: resource-scan-29824517
    name: resource-scan-29824517
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: resource-scan
      uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
    resourceVersion: '9415313'
    uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
          batch.kubernetes.io/job-name: resource-scan-29824517
          controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
          job-name: resource-scan-29824517
      spec:
        containers:
        - image: registry.example.com/scan:2.3.1
          imagePullPolicy: IfNotPresent
          name: scan
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T11:17:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: resource-scan
    namespace: security
    resourceVersion: '9297016'
    uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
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
            - image: registry.example.com/scan:2.3.1
              imagePullPolicy: IfNotPresent
              name: scan
              resources:
                requests:
                  cpu: 500m
                  memory: 256Mi
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: Never
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: 17 * * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    active:
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824037
      namespace: security
      resourceVersion: '9118507'
      uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824097
      namespace: security
      resourceVersion: '9812625'
      uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824157
      namespace: security
      resourceVersion: '9882349'
      uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824217
      namespace: security
      resourceVersion: '9468470'
      uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824277
      namespace: security
      resourceVersion: '9158265'
      uid: 57a56e3f-0656-4c82-8388-715571afd1d8
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824337
      namespace: security
      resourceVersion: '9654960'
      uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824397
      namespace: security
      resourceVersion: '9374167'
      uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824457
      namespace: security
      resourceVersion: '9775455'
      uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
    - apiVersion: batch/v1
      kind: Job
      name: resource-scan-29824517
      namespace: security
      resourceVersion: '9415313'
      uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
    lastScheduleTime: '2026-09-15T11:17:00Z'
    lastSuccessfulTime: '2026-09-15T02:18:38Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: e7bae92c6739941db4a07ee1fff89bea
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
      uid: 06799ac3-0715-48a8-bf58-c53a237eba59
    resourceVersion: '9859553'
    uid: ebcbbc51-a0d2-41d7-8d83-4b0a911e5b6e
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
    - containerID: containerd://2850c557bb131b3d7fe1347e6c486af27e8fad533768bcfef1e72aa70cf0a5c1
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
    podIP: 10.244.1.78
    podIPs:
    - ip: 10.244.1.78
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 30d933b37aba0cf370833e8ad9c578dd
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
      uid: 06799ac3-0715-48a8-bf58-c53a237eba59
    resourceVersion: '9041883'
    uid: faa241a6-16f4-4890-a6c1-3550f845a62b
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
    - containerID: containerd://daf6c3429c597af8d7402ecc08328ba900b7a7245f5b7776b913455937e0e321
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
    podIP: 10.244.1.215
    podIPs:
    - ip: 10.244.1.215
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T00:17:00Z'
    generateName: resource-scan-29823857-
    labels:
      batch.kubernetes.io/controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
      batch.kubernetes.io/job-name: resource-scan-29823857
      controller-uid: 83be4390-0e28-46fc-a960-42fb126e3664
      job-name: resource-scan-29823857
    name: resource-scan-29823857-pmpw5
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29823857
      uid: 83be4390-0e28-46fc-a960-42fb126e3664
    resourceVersion: '9089172'
    uid: 7805c0e0-3206-463b-9148-ac6e591d3eb1
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-7gkpt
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
    - name: kube-api-access-7gkpt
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
      lastTransitionTime: '2026-09-15T00:18:36Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:17:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:18:36Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:18:36Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T00:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://e8a0fe7188e1cae0f8a6d7cf6da9fc8f75e1b04d844bb0be52dda7408aefce45
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://e8a0fe7188e1cae0f8a6d7cf6da9fc8f75e1b04d844bb0be52dda7408aefce45
          exitCode: 0
          finishedAt: '2026-09-15T00:18:35Z'
          reason: Completed
          startedAt: '2026-09-15T00:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.162
    podIPs:
    - ip: 10.244.1.162
    qosClass: Burstable
    startTime: '2026-09-15T00:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T01:17:00Z'
    generateName: resource-scan-29823917-
    labels:
      batch.kubernetes.io/controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
      batch.kubernetes.io/job-name: resource-scan-29823917
      controller-uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
      job-name: resource-scan-29823917
    name: resource-scan-29823917-v4cxv
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29823917
      uid: 66bffc83-f970-4198-a784-70e2dd8c0f96
    resourceVersion: '9664531'
    uid: 87c88f4e-57e9-4372-9d81-d9874c9fb3c7
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-lt8qw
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
    - name: kube-api-access-lt8qw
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
      lastTransitionTime: '2026-09-15T01:18:36Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:17:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:18:36Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:18:36Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T01:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b0fcebae72853369bd5e0bdeadbe36b538f4aa2230581eb8d91dbfb30720a1d1
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://b0fcebae72853369bd5e0bdeadbe36b538f4aa2230581eb8d91dbfb30720a1d1
          exitCode: 0
          finishedAt: '2026-09-15T01:18:35Z'
          reason: Completed
          startedAt: '2026-09-15T01:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.23
    podIPs:
    - ip: 10.244.1.23
    qosClass: Burstable
    startTime: '2026-09-15T01:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T02:17:00Z'
    generateName: resource-scan-29823977-
    labels:
      batch.kubernetes.io/controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
      batch.kubernetes.io/job-name: resource-scan-29823977
      controller-uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
      job-name: resource-scan-29823977
    name: resource-scan-29823977-tpstn
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29823977
      uid: 5f3c0a07-943e-479a-a915-5bbc259c6be5
    resourceVersion: '9099577'
    uid: a6510ba3-40e4-412e-965a-a975dcb7695e
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-fg7sf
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
    - name: kube-api-access-fg7sf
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
      lastTransitionTime: '2026-09-15T02:18:36Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T02:17:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T02:18:36Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T02:18:36Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T02:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://8dd456393a1c07c97d4145edb587728c40651107ab94c66887e0eecb3002a032
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://8dd456393a1c07c97d4145edb587728c40651107ab94c66887e0eecb3002a032
          exitCode: 0
          finishedAt: '2026-09-15T02:18:35Z'
          reason: Completed
          startedAt: '2026-09-15T02:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.119
    podIPs:
    - ip: 10.244.1.119
    qosClass: Burstable
    startTime: '2026-09-15T02:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T03:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824037-
    labels:
      batch.kubernetes.io/controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
      batch.kubernetes.io/job-name: resource-scan-29824037
      controller-uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
      job-name: resource-scan-29824037
    name: resource-scan-29824037-z7t5x
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824037
      uid: b25c7f15-929c-4dc6-8a8d-d46039ff77f9
    resourceVersion: '9756651'
    uid: fd9bbbbe-a068-42b0-9d57-4de5f2b5fefd
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-4frr5
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-b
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
    - name: kube-api-access-4frr5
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
      lastTransitionTime: '2026-09-15T03:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T03:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://2bd761248b573a366457ababaf9b278bd488b0a475c1bd361a22c7ca83e14710
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T03:17:02Z'
    hostIP: 10.0.0.12
    hostIPs:
    - ip: 10.0.0.12
    phase: Running
    podIP: 10.244.1.249
    podIPs:
    - ip: 10.244.1.249
    qosClass: Burstable
    startTime: '2026-09-15T03:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T04:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824097-
    labels:
      batch.kubernetes.io/controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
      batch.kubernetes.io/job-name: resource-scan-29824097
      controller-uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
      job-name: resource-scan-29824097
    name: resource-scan-29824097-dnvnc
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824097
      uid: 79a0b631-9022-4514-b10f-ac10f5c4be06
    resourceVersion: '9091965'
    uid: e37d169a-e895-4151-ad0c-b9b122b65b22
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cx8qf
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
    - name: kube-api-access-cx8qf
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
      lastTransitionTime: '2026-09-15T04:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T04:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T04:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T04:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T04:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://ba6c0498eae199b61d5db2bf901e1930339c02a1df439667fd162a9d9f05049e
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T04:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Running
    podIP: 10.244.1.224
    podIPs:
    - ip: 10.244.1.224
    qosClass: Burstable
    startTime: '2026-09-15T04:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T05:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824157-
    labels:
      batch.kubernetes.io/controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
      batch.kubernetes.io/job-name: resource-scan-29824157
      controller-uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
      job-name: resource-scan-29824157
    name: resource-scan-29824157-m2x5f
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824157
      uid: bed4c56e-5df2-4ee1-ab02-61665acb1925
    resourceVersion: '9575493'
    uid: 5b11cb35-1982-4a91-9a7b-356a9a92489b
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-nz8zc
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-b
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
    - name: kube-api-access-nz8zc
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
      lastTransitionTime: '2026-09-15T05:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T05:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T05:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T05:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T05:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://acdb1397e904c133ece4316608bdd2711ceb8f729a619e47cd92c90d53ce009d
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T05:17:02Z'
    hostIP: 10.0.0.12
    hostIPs:
    - ip: 10.0.0.12
    phase: Running
    podIP: 10.244.1.64
    podIPs:
    - ip: 10.244.1.64
    qosClass: Burstable
    startTime: '2026-09-15T05:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T06:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824217-
    labels:
      batch.kubernetes.io/controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
      batch.kubernetes.io/job-name: resource-scan-29824217
      controller-uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
      job-name: resource-scan-29824217
    name: resource-scan-29824217-b9p4r
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824217
      uid: b1a54098-3172-4549-9ab6-f4cd412d9f54
    resourceVersion: '9616893'
    uid: 24ed03e8-d611-450d-a17d-7bceab68a70e
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-cjg86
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
    - name: kube-api-access-cjg86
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
      lastTransitionTime: '2026-09-15T06:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T06:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T06:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T06:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T06:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://44ca72f8cee586d3c2edf8a6b0845f2fff4cf83889d6c97c40113e71e01a6ea5
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T06:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Running
    podIP: 10.244.1.244
    podIPs:
    - ip: 10.244.1.244
    qosClass: Burstable
    startTime: '2026-09-15T06:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T07:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824277-
    labels:
      batch.kubernetes.io/controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
      batch.kubernetes.io/job-name: resource-scan-29824277
      controller-uid: 57a56e3f-0656-4c82-8388-715571afd1d8
      job-name: resource-scan-29824277
    name: resource-scan-29824277-rrb5d
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824277
      uid: 57a56e3f-0656-4c82-8388-715571afd1d8
    resourceVersion: '9240343'
    uid: 64b6eaaa-72d6-4b79-9859-3f6fb1632468
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-vwv59
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-b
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
    - name: kube-api-access-vwv59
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
      lastTransitionTime: '2026-09-15T07:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://873c0308544b316a5c6611ff136d1af58459f0729c606004f53a1344df7e4425
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T07:17:02Z'
    hostIP: 10.0.0.12
    hostIPs:
    - ip: 10.0.0.12
    phase: Running
    podIP: 10.244.1.57
    podIPs:
    - ip: 10.244.1.57
    qosClass: Burstable
    startTime: '2026-09-15T07:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T08:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824337-
    labels:
      batch.kubernetes.io/controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
      batch.kubernetes.io/job-name: resource-scan-29824337
      controller-uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
      job-name: resource-scan-29824337
    name: resource-scan-29824337-cgmqt
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824337
      uid: 96d756e0-2184-48e5-a4dc-2b234fae8978
    resourceVersion: '9638231'
    uid: e053cffd-759b-4e56-bfad-6bbb054049b7
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-nmbtm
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
    - name: kube-api-access-nmbtm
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
      lastTransitionTime: '2026-09-15T08:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://626a149545cd7f0824c64fcbabc4f4dbba1a40ee2555070ba180fe3e0b9e1f0e
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T08:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Running
    podIP: 10.244.1.71
    podIPs:
    - ip: 10.244.1.71
    qosClass: Burstable
    startTime: '2026-09-15T08:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T09:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824397-
    labels:
      batch.kubernetes.io/controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
      batch.kubernetes.io/job-name: resource-scan-29824397
      controller-uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
      job-name: resource-scan-29824397
    name: resource-scan-29824397-ts89b
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824397
      uid: 4316dd14-fdc9-4d19-8000-1cf510406af3
    resourceVersion: '9295261'
    uid: caba1bc4-5ce7-42c7-9957-93c8a276ac02
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-t262w
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-b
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
    - name: kube-api-access-t262w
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
      lastTransitionTime: '2026-09-15T09:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T09:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T09:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T09:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T09:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://ae6be47a2421fd8cf04af44acbf4923bdf70b4c03cf00bb0cb99c882cb04ce6d
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T09:17:02Z'
    hostIP: 10.0.0.12
    hostIPs:
    - ip: 10.0.0.12
    phase: Running
    podIP: 10.244.1.20
    podIPs:
    - ip: 10.244.1.20
    qosClass: Burstable
    startTime: '2026-09-15T09:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T10:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824457-
    labels:
      batch.kubernetes.io/controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
      batch.kubernetes.io/job-name: resource-scan-29824457
      controller-uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
      job-name: resource-scan-29824457
    name: resource-scan-29824457-m6j6z
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824457
      uid: 576c90f9-c369-4c5f-b684-5dd64dd2acd1
    resourceVersion: '9848526'
    uid: 3e50e77a-e4ea-4f55-9e06-6b6b80f4a9f6
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-mzx64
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
    - name: kube-api-access-mzx64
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
      lastTransitionTime: '2026-09-15T10:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://e38620d701d9fd0534929c9822b7ff5e269b79ab596787a8ff2359a83c1cd078
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T10:17:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Running
    podIP: 10.244.1.224
    podIPs:
    - ip: 10.244.1.224
    qosClass: Burstable
    startTime: '2026-09-15T10:17:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:17:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: resource-scan-29824517-
    labels:
      batch.kubernetes.io/controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
      batch.kubernetes.io/job-name: resource-scan-29824517
      controller-uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
      job-name: resource-scan-29824517
    name: resource-scan-29824517-cllzs
    namespace: security
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: resource-scan-29824517
      uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
    resourceVersion: '9490599'
    uid: 5a7e4dbc-949a-4ee0-8de2-7deb2dc220d3
  spec:
    containers:
    - image: registry.example.com/scan:2.3.1
      imagePullPolicy: IfNotPresent
      name: scan
      resources:
        requests:
          cpu: 500m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-8m7td
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: node-b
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
    - name: kube-api-access-8m7td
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
      lastTransitionTime: '2026-09-15T11:17:01Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:17:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:17:02Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:17:02Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:17:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://c22c831705e80be48be66eec41ee1761e5d1bb2c469f8c832cdc1240e62bca97
      image: registry.example.com/scan:2.3.1
      imageID: registry.example.com/scan@sha256:289b8cfee24855e6a1c3b35c6f22a2ee289b8cfee24855e6a1c3b35c6f22a2ee
      lastState: {}
      name: scan
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T11:17:02Z'
    hostIP: 10.0.0.12
    hostIPs:
    - ip: 10.0.0.12
    phase: Running
    podIP: 10.244.1.63
    podIPs:
    - ip: 10.244.1.63
    qosClass: Burstable
    startTime: '2026-09-15T11:17:00Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:17:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: resource-scan-29824517-cllzs
    namespace: security
    resourceVersion: '9490599'
    uid: 5a7e4dbc-949a-4ee0-8de2-7deb2dc220d3
  kind: Event
  lastTimestamp: '2026-09-15T11:17:00Z'
  message: Successfully assigned security/resource-scan-29824517-cllzs to node-b
  metadata:
    creationTimestamp: '2026-09-15T11:17:00Z'
    name: resource-scan-29824517-cllzs.18d57a699a8710ff
    namespace: security
    resourceVersion: '9334765'
    uid: 7c093a7d-d6ad-44f9-9157-df13ec052899
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:17:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{scan}
    kind: Pod
    name: resource-scan-29824517-cllzs
    namespace: security
    resourceVersion: '9490599'
    uid: 5a7e4dbc-949a-4ee0-8de2-7deb2dc220d3
  kind: Event
  lastTimestamp: '2026-09-15T11:17:02Z'
  message: Container image "registry.example.com/scan:2.3.1" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:17:02Z'
    name: resource-scan-29824517-cllzs.18d57a69e4b28823
    namespace: security
    resourceVersion: '9021040'
    uid: b4533d4e-3ca5-43db-849e-fe34a05efda2
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: node-b
  source:
    component: kubelet
    host: node-b
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:17:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{scan}
    kind: Pod
    name: resource-scan-29824517-cllzs
    namespace: security
    resourceVersion: '9490599'
    uid: 5a7e4dbc-949a-4ee0-8de2-7deb2dc220d3
  kind: Event
  lastTimestamp: '2026-09-15T11:17:02Z'
  message: 'Created container: scan'
  metadata:
    creationTimestamp: '2026-09-15T11:17:02Z'
    name: resource-scan-29824517-cllzs.18d57a69e8232852
    namespace: security
    resourceVersion: '9632188'
    uid: 3349fd14-72aa-4d6d-a64a-74210c35b299
  reason: Created
  reportingComponent: kubelet
  reportingInstance: node-b
  source:
    component: kubelet
    host: node-b
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:17:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{scan}
    kind: Pod
    name: resource-scan-29824517-cllzs
    namespace: security
    resourceVersion: '9490599'
    uid: 5a7e4dbc-949a-4ee0-8de2-7deb2dc220d3
  kind: Event
  lastTimestamp: '2026-09-15T11:17:02Z'
  message: Started container scan
  metadata:
    creationTimestamp: '2026-09-15T11:17:02Z'
    name: resource-scan-29824517-cllzs.18d57a69ec40feac
    namespace: security
    resourceVersion: '9206266'
    uid: 197d69ba-a5e9-4c42-807d-93dddd33cf9d
  reason: Started
  reportingComponent: kubelet
  reportingInstance: node-b
  source:
    component: kubelet
    host: node-b
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:17:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: resource-scan-29824517
    namespace: security
    resourceVersion: '9415313'
    uid: 720d7c9f-67ac-4e5e-b400-1facabe09cbf
  kind: Event
  lastTimestamp: '2026-09-15T11:17:00Z'
  message: 'Created pod: resource-scan-29824517-cllzs'
  metadata:
    creationTimestamp: '2026-09-15T11:17:00Z'
    name: resource-scan-29824517.18d57a6979cd6cc6
    namespace: security
    resourceVersion: '9756238'
    uid: 6da3158d-b0b6-4694-8641-9f7df8764ea4
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:17:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: resource-scan
    namespace: security
    resourceVersion: '9297016'
    uid: 24a64615-6ce9-4b66-82e3-e9aec9738a76
  kind: Event
  lastTimestamp: '2026-09-15T11:17:00Z'
  message: Created job resource-scan-29824517
  metadata:
    creationTimestamp: '2026-09-15T11:17:00Z'
    name: resource-scan.18d57a69875abd8c
    namespace: security
    resourceVersion: '9615296'
    uid: 2b3e4a4c-edf2-44c5-8d6a-c110c5b894fa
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
    resourceVersion: '9812057'
    uid: 06799ac3-0715-48a8-bf58-c53a237eba59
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
    resourceVersion: '9715213'
    uid: d88163ff-8682-4f67-a35a-947df6471bab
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
    resourceVersion: '9193507'
    uid: 611ec19f-53a0-4f34-9de6-4869be08e40d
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
      uid: 06799ac3-0715-48a8-bf58-c53a237eba59
    resourceVersion: '9194756'
    uid: 5e2de4d1-4bdb-42c7-a527-b6fad6eea078
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.414473Z'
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
      uid: d88163ff-8682-4f67-a35a-947df6471bab
    resourceVersion: '9325424'
    uid: d494b1cd-b806-45c2-88dc-a8951a2846ff
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.176642Z'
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
      uid: 611ec19f-53a0-4f34-9de6-4869be08e40d
    resourceVersion: '9386427'
    uid: 3af01593-51f5-47f9-9b32-fd97d3489d54
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.678748Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9112445'
    uid: 0a8f8e5b-0ec6-4fcf-bd47-fd0740e8a62d
  spec:
    acquireTime: '2026-08-26T12:00:20.878518Z'
    holderIdentity: cp-1_5e88df9b-eb72-49b2-8d17-219c22e75c2c
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.871778Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9667686'
    uid: 7174cb1c-2367-44b1-a9e4-2f633a3d6466
  spec:
    acquireTime: '2026-08-26T12:00:20.148780Z'
    holderIdentity: cp-1_148a223a-a061-4bc7-94c4-064f9a45a3c6
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.721403Z'
kind: List
metadata:
  resourceVersion: ''
