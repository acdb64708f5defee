apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T07:00:00Z'
    creationTimestamp: '2026-09-15T07:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824260
      controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
      job-name: backfill-retryable-errors-29824260
    name: backfill-retryable-errors-29824260
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39982000'
    uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824260
          controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
          job-name: backfill-retryable-errors-29824260
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T07:20:25Z'
    conditions:
    - lastProbeTime: '2026-09-15T07:20:25Z'
      lastTransitionTime: '2026-09-15T07:20:25Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T07:20:25Z'
      lastTransitionTime: '2026-09-15T07:20:25Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T07:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T07:30:00Z'
    creationTimestamp: '2026-09-15T07:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824290
      controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
      job-name: backfill-retryable-errors-29824290
    name: backfill-retryable-errors-29824290
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39983800'
    uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824290
          controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
          job-name: backfill-retryable-errors-29824290
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T07:51:26Z'
    conditions:
    - lastProbeTime: '2026-09-15T07:51:26Z'
      lastTransitionTime: '2026-09-15T07:51:26Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T07:51:26Z'
      lastTransitionTime: '2026-09-15T07:51:26Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T07:30:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T08:00:00Z'
    creationTimestamp: '2026-09-15T08:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824320
      controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
      job-name: backfill-retryable-errors-29824320
    name: backfill-retryable-errors-29824320
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39985600'
    uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824320
          controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
          job-name: backfill-retryable-errors-29824320
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    completionTime: '2026-09-15T08:20:42Z'
    conditions:
    - lastProbeTime: '2026-09-15T08:20:42Z'
      lastTransitionTime: '2026-09-15T08:20:42Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-15T08:20:42Z'
      lastTransitionTime: '2026-09-15T08:20:42Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-15T08:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T10:00:00Z'
    creationTimestamp: '2026-09-15T10:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824440
      controller-uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
      job-name: backfill-retryable-errors-29824440
    name: backfill-retryable-errors-29824440
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39992800'
    uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824440
          controller-uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
          job-name: backfill-retryable-errors-29824440
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    conditions:
    - lastProbeTime: '2026-09-15T11:42:00Z'
      lastTransitionTime: '2026-09-15T11:42:00Z'
      message: Job has reached the specified backoff limit
      reason: BackoffLimitExceeded
      status: 'True'
      type: FailureTarget
    - lastProbeTime: '2026-09-15T11:42:00Z'
      lastTransitionTime: '2026-09-15T11:42:00Z'
      message: Job has reached the specified backoff limit
      reason: BackoffLimitExceeded
      status: 'True'
      type: Failed
    failed: 1
    ready: 0
    startTime: '2026-09-15T10:00:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T10:30:00Z'
    creationTimestamp: '2026-09-15T10:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824470
      controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
      job-name: backfill-retryable-errors-29824470
    name: backfill-retryable-errors-29824470
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39994600'
    uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824470
          controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
          job-name: backfill-retryable-errors-29824470
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T10:30:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:00:00Z'
    creationTimestamp: '2026-09-15T11:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824500
      controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
      job-name: backfill-retryable-errors-29824500
    name: backfill-retryable-errors-29824500
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39996400'
    uid: f94d6204-6808-493f-9fed-2c43e256a6dc
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824500
          controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
          job-name: backfill-retryable-errors-29824500
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T11:00:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T11:30:00Z'
    creationTimestamp: '2026-09-15T11:30:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824530
      controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
      job-name: backfill-retryable-errors-29824530
    name: backfill-retryable-errors-29824530
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '39998200'
    uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824530
          controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
          job-name: backfill-retryable-errors-29824530
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 1
    startTime: '2026-09-15T11:30:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-15T12:00:00Z'
    creationTimestamp: '2026-09-15T12:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824560
      controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
      job-name: backfill-retryable-errors-29824560
    name: backfill-retryable-errors-29824560
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: backfill-retryable-errors
      uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
    resourceVersion: '40000000'
    uid: a2086977-a9f2-4336-83f4-a9a948a639d0
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
          batch.kubernetes.io/job-name: backfill-retryable-errors-29824560
          controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
          job-name: backfill-retryable-errors-29824560
      spec:
        containers:
        - env:
          - name: CACHE_MAINTENANCE_ACTION
            value: backfill-retryable-errors
          - name: MONGO_URL
            valueFrom:
              secretKeyRef:
                key: url
                name: mongo
          image: registry.example.com/cache-maintenance:sha-41d2
          imagePullPolicy: IfNotPresent
          name: backfill
          resources:
            limits:
              memory: 8Gi
            requests:
              cpu: '1'
              memory: 8Gi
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
    startTime: '2026-09-15T12:00:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: backfill-retryable-errors
    namespace: datasets-server
    resourceVersion: '34816000'
    uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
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
            - env:
              - name: CACHE_MAINTENANCE_ACTION
                value: backfill-retryable-errors
              - name: MONGO_URL
                valueFrom:
                  secretKeyRef:
                    key: url
                    name: mongo
              image: registry.example.com/cache-maintenance:sha-41d2
              imagePullPolicy: IfNotPresent
              name: backfill
              resources:
                limits:
                  memory: 8Gi
                requests:
                  cpu: '1'
                  memory: 8Gi
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
            dnsPolicy: ClusterFirst
            restartPolicy: OnFailure
            schedulerName: default-scheduler
            securityContext: {}
            terminationGracePeriodSeconds: 30
    schedule: '*/30 * * * *'
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    active:
    - apiVersion: batch/v1
      kind: Job
      name: backfill-retryable-errors-29824470
      namespace: datasets-server
      resourceVersion: '39994600'
      uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
    - apiVersion: batch/v1
      kind: Job
      name: backfill-retryable-errors-29824500
      namespace: datasets-server
      resourceVersion: '39996400'
      uid: f94d6204-6808-493f-9fed-2c43e256a6dc
    - apiVersion: batch/v1
      kind: Job
      name: backfill-retryable-errors-29824530
      namespace: datasets-server
      resourceVersion: '39998200'
      uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
    - apiVersion: batch/v1
      kind: Job
      name: backfill-retryable-errors-29824560
      namespace: datasets-server
      resourceVersion: '40000000'
      uid: a2086977-a9f2-4336-83f4-a9a948a639d0
    lastScheduleTime: '2026-09-15T12:00:00Z'
    lastSuccessfulTime: '2026-09-15T08:20:42Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T07:00:00Z'
    generateName: backfill-retryable-errors-29824260-
    labels:
      batch.kubernetes.io/controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824260
      controller-uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
      job-name: backfill-retryable-errors-29824260
    name: backfill-retryable-errors-29824260-g8dhv
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824260
      uid: 87f7e1fb-da4b-49ca-ab5c-f46780bacd64
    resourceVersion: '39982000'
    uid: 6b5252e3-14fc-4d54-9e8f-c9650a2c827e
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-6n8tt
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-6n8tt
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
      lastTransitionTime: '2026-09-15T07:20:23Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:20:22Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:20:22Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://344a54b842c18a62ef48e8d550fd9d3f85d5169590b2b633956b8c0ca8499b92
      image: registry.example.com/cache-maintenance:sha-41d2
      imageID: registry.example.com/cache-maintenance@sha256:b386339a477e177248e82f0febfa3eccf09e7e1e3a903c84c4a8658071653ec0
      lastState: {}
      name: backfill
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://344a54b842c18a62ef48e8d550fd9d3f85d5169590b2b633956b8c0ca8499b92
          exitCode: 0
          finishedAt: '2026-09-15T07:20:22Z'
          reason: Completed
          startedAt: '2026-09-15T07:00:02Z'
    hostIP: 10.0.0.13
    phase: Succeeded
    podIP: 10.244.2.173
    podIPs:
    - ip: 10.244.2.173
    qosClass: Burstable
    startTime: '2026-09-15T07:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T07:30:00Z'
    generateName: backfill-retryable-errors-29824290-
    labels:
      batch.kubernetes.io/controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824290
      controller-uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
      job-name: backfill-retryable-errors-29824290
    name: backfill-retryable-errors-29824290-fwq88
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824290
      uid: 655238a6-43ff-4011-bd1a-85dd506e5a9a
    resourceVersion: '39983800'
    uid: 5958a499-eeea-463e-a1e8-ac6843e42caf
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-q99ch
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-q99ch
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
      lastTransitionTime: '2026-09-15T07:51:24Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:30:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:51:23Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:51:23Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T07:30:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://702cdd20286218b848f4ef125e9953d23e896c64e117dac3119c4ea3e1805081
      image: registry.example.com/cache-maintenance:sha-41d2
      imageID: registry.example.com/cache-maintenance@sha256:b386339a477e177248e82f0febfa3eccf09e7e1e3a903c84c4a8658071653ec0
      lastState: {}
      name: backfill
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://702cdd20286218b848f4ef125e9953d23e896c64e117dac3119c4ea3e1805081
          exitCode: 0
          finishedAt: '2026-09-15T07:51:23Z'
          reason: Completed
          startedAt: '2026-09-15T07:30:02Z'
    hostIP: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.0.215
    podIPs:
    - ip: 10.244.0.215
    qosClass: Burstable
    startTime: '2026-09-15T07:30:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T08:00:00Z'
    generateName: backfill-retryable-errors-29824320-
    labels:
      batch.kubernetes.io/controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824320
      controller-uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
      job-name: backfill-retryable-errors-29824320
    name: backfill-retryable-errors-29824320-9wb5l
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824320
      uid: fbddcf7c-9c96-49ec-8d71-c366b41b3143
    resourceVersion: '39985600'
    uid: 9ad620ab-4821-4ddb-85b8-9cd927cb6f2a
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-d6k72
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-d6k72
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
      lastTransitionTime: '2026-09-15T08:20:40Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:20:39Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:20:39Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T08:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://439472e6da587e8aa25d6b29afffcfd2341ef40b57c700aab7b56ea735ebd32d
      image: registry.example.com/cache-maintenance:sha-41d2
      imageID: registry.example.com/cache-maintenance@sha256:b386339a477e177248e82f0febfa3eccf09e7e1e3a903c84c4a8658071653ec0
      lastState: {}
      name: backfill
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://439472e6da587e8aa25d6b29afffcfd2341ef40b57c700aab7b56ea735ebd32d
          exitCode: 0
          finishedAt: '2026-09-15T08:20:39Z'
          reason: Completed
          startedAt: '2026-09-15T08:00:02Z'
    hostIP: 10.0.0.13
    phase: Succeeded
    podIP: 10.244.2.131
    podIPs:
    - ip: 10.244.2.131
    qosClass: Burstable
    startTime: '2026-09-15T08:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T10:30:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: backfill-retryable-errors-29824470-
    labels:
      batch.kubernetes.io/controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824470
      controller-uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
      job-name: backfill-retryable-errors-29824470
    name: backfill-retryable-errors-29824470-5dpkb
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824470
      uid: e87d1c78-e7c4-41c7-8049-7b717d106c60
    resourceVersion: '39994600'
    uid: f1eedba3-1343-4e61-9ca3-c4480279b6a6
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-wk2sp
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-wk2sp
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
      lastTransitionTime: '2026-09-15T10:30:02Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:30:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:56:40Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:56:40Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:30:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://5e84f058d5a804eb093923de8babce3b26286bfbe767dceab0e6a969e21342b0
      image: registry.example.com/cache-maintenance:sha-41d2
      imageID: registry.example.com/cache-maintenance@sha256:b386339a477e177248e82f0febfa3eccf09e7e1e3a903c84c4a8658071653ec0
      lastState:
        terminated:
          containerID: containerd://5d59cd2a4eea04e70ab54bde20a045026e06809725e979778d7248e2951f58d0
          exitCode: 137
          finishedAt: '2026-09-15T11:56:38Z'
          reason: OOMKilled
          startedAt: '2026-09-15T11:40:40Z'
      name: backfill
      ready: true
      restartCount: 5
      started: true
      state:
        running:
          startedAt: '2026-09-15T11:56:40Z'
    hostIP: 10.0.0.11
    phase: Running
    podIP: 10.244.0.145
    podIPs:
    - ip: 10.244.0.145
    qosClass: Burstable
    startTime: '2026-09-15T10:30:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:00:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: backfill-retryable-errors-29824500-
    labels:
      batch.kubernetes.io/controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824500
      controller-uid: f94d6204-6808-493f-9fed-2c43e256a6dc
      job-name: backfill-retryable-errors-29824500
    name: backfill-retryable-errors-29824500-jg4gp
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824500
      uid: f94d6204-6808-493f-9fed-2c43e256a6dc
    resourceVersion: '39996400'
    uid: 28c13091-444d-410b-bf87-e362cf8d446a
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-zl846
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-zl846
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
      lastTransitionTime: '2026-09-15T11:00:02Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:00:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:49:50Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:49:50Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://75d66ed4eb1fa9f2d10bd1d03317347038f16a81787f2425dbccc47709e9db0a
      image: registry.example.com/cache-maintenance:sha-41d2
      imageID: registry.example.com/cache-maintenance@sha256:b386339a477e177248e82f0febfa3eccf09e7e1e3a903c84c4a8658071653ec0
      lastState:
        terminated:
          containerID: containerd://060edf5b391184973a43b2badf0f06cbcb9bc326d20eac174e20fd1a598336e3
          exitCode: 137
          finishedAt: '2026-09-15T11:49:48Z'
          reason: OOMKilled
          startedAt: '2026-09-15T11:33:50Z'
      name: backfill
      ready: true
      restartCount: 3
      started: true
      state:
        running:
          startedAt: '2026-09-15T11:49:50Z'
    hostIP: 10.0.0.11
    phase: Running
    podIP: 10.244.0.217
    podIPs:
    - ip: 10.244.0.217
    qosClass: Burstable
    startTime: '2026-09-15T11:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: backfill-retryable-errors-29824530-
    labels:
      batch.kubernetes.io/controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824530
      controller-uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
      job-name: backfill-retryable-errors-29824530
    name: backfill-retryable-errors-29824530-dpzlv
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824530
      uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
    resourceVersion: '39998200'
    uid: 89d7fd6c-ce77-4f00-acf2-7e7685197ff4
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-f7hcp
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-f7hcp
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
      lastTransitionTime: '2026-09-15T11:30:02Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:30:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:46:10Z'
      status: 'True'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:46:10Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T11:30:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://ebb7a385aa0b7b14f2e9702d11e9cdaa6e6981a35d3d9e563270e4faabae4f43
      image: registry.example.com/cache-maintenance:sha-41d2
      imageID: registry.example.com/cache-maintenance@sha256:b386339a477e177248e82f0febfa3eccf09e7e1e3a903c84c4a8658071653ec0
      lastState:
        terminated:
          containerID: containerd://e6697833b841d0a01fe771d6d9178793a9d3c2e6505cc6869f871ce75487fd4f
          exitCode: 137
          finishedAt: '2026-09-15T11:46:08Z'
          reason: OOMKilled
          startedAt: '2026-09-15T11:30:02Z'
      name: backfill
      ready: true
      restartCount: 1
      started: true
      state:
        running:
          startedAt: '2026-09-15T11:46:10Z'
    hostIP: 10.0.0.13
    phase: Running
    podIP: 10.244.2.99
    podIPs:
    - ip: 10.244.2.99
    qosClass: Burstable
    startTime: '2026-09-15T11:30:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-15T12:00:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: backfill-retryable-errors-29824560-
    labels:
      batch.kubernetes.io/controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
      batch.kubernetes.io/job-name: backfill-retryable-errors-29824560
      controller-uid: a2086977-a9f2-4336-83f4-a9a948a639d0
      job-name: backfill-retryable-errors-29824560
    name: backfill-retryable-errors-29824560-2xjhb
    namespace: datasets-server
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: backfill-retryable-errors-29824560
      uid: a2086977-a9f2-4336-83f4-a9a948a639d0
    resourceVersion: '40000000'
    uid: b24445a7-b7e5-4481-b1c6-81ec935f2b0a
  spec:
    containers:
    - env:
      - name: CACHE_MAINTENANCE_ACTION
        value: backfill-retryable-errors
      - name: MONGO_URL
        valueFrom:
          secretKeyRef:
            key: url
            name: mongo
      image: registry.example.com/cache-maintenance:sha-41d2
      imagePullPolicy: IfNotPresent
      name: backfill
      resources:
        limits:
          memory: 8Gi
        requests:
          cpu: '1'
          memory: 8Gi
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-9v2q6
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: worker-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: OnFailure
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
    - name: kube-api-access-9v2q6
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
      lastTransitionTime: '2026-09-15T12:00:00Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T12:00:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T12:00:00Z'
      message: 'containers with unready status: [backfill]'
      reason: ContainersNotReady
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T12:00:00Z'
      message: 'containers with unready status: [backfill]'
      reason: ContainersNotReady
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T12:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - image: registry.example.com/cache-maintenance:sha-41d2
      imageID: ''
      lastState: {}
      name: backfill
      ready: false
      restartCount: 0
      started: false
      state:
        waiting:
          reason: ContainerCreating
    hostIP: 10.0.0.11
    phase: Pending
    qosClass: Burstable
    startTime: '2026-09-15T12:00:00Z'
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:41:58Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: backfill-retryable-errors-29824440
    namespace: datasets-server
    resourceVersion: '39992800'
    uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
  kind: Event
  lastTimestamp: '2026-09-15T11:41:58Z'
  message: 'Deleted pod: backfill-retryable-errors-29824440-lpxr4'
  metadata:
    creationTimestamp: '2026-09-15T11:41:58Z'
    name: backfill-retryable-errors-29824440.18d57bc65da8cdd6
    namespace: datasets-server
    resourceVersion: '39998918'
    uid: 15b52908-a8aa-4158-ab70-e525bc67f831
  reason: SuccessfulDelete
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:42:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: backfill-retryable-errors-29824440
    namespace: datasets-server
    resourceVersion: '39992800'
    uid: 8c459ce2-67f4-4ad5-8d0b-0d1a91b0e1d9
  kind: Event
  lastTimestamp: '2026-09-15T11:42:00Z'
  message: Job has reached the specified backoff limit
  metadata:
    creationTimestamp: '2026-09-15T11:42:00Z'
    name: backfill-retryable-errors-29824440.18d57bc6d74810d4
    namespace: datasets-server
    resourceVersion: '39998920'
    uid: 35ce8841-4973-4d6c-8dca-bfb7001a9a8b
  reason: BackoffLimitExceeded
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 6
  eventTime: null
  firstTimestamp: '2026-09-15T10:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824470-5dpkb
    namespace: datasets-server
    resourceVersion: '39994600'
    uid: f1eedba3-1343-4e61-9ca3-c4480279b6a6
  kind: Event
  lastTimestamp: '2026-09-15T11:56:40Z'
  message: 'Created container: backfill'
  metadata:
    creationTimestamp: '2026-09-15T10:30:02Z'
    name: backfill-retryable-errors-29824470-5dpkb.18d577d9479ec739
    namespace: datasets-server
    resourceVersion: '39994602'
    uid: ae9bec36-35c7-436c-9b99-62c6e61fecc0
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-1
  source:
    component: kubelet
    host: worker-1
  type: Normal
- apiVersion: v1
  count: 6
  eventTime: null
  firstTimestamp: '2026-09-15T10:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824470-5dpkb
    namespace: datasets-server
    resourceVersion: '39994600'
    uid: f1eedba3-1343-4e61-9ca3-c4480279b6a6
  kind: Event
  lastTimestamp: '2026-09-15T11:56:40Z'
  message: Started container backfill
  metadata:
    creationTimestamp: '2026-09-15T10:30:02Z'
    name: backfill-retryable-errors-29824470-5dpkb.18d577d955096f91
    namespace: datasets-server
    resourceVersion: '39994602'
    uid: c7b5b2bc-5a8a-4eca-9a50-aec3aabc25fa
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-1
  source:
    component: kubelet
    host: worker-1
  type: Normal
- apiVersion: v1
  count: 6
  eventTime: null
  firstTimestamp: '2026-09-15T10:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824470-5dpkb
    namespace: datasets-server
    resourceVersion: '39994600'
    uid: f1eedba3-1343-4e61-9ca3-c4480279b6a6
  kind: Event
  lastTimestamp: '2026-09-15T11:56:40Z'
  message: Container image "registry.example.com/cache-maintenance:sha-41d2" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T10:30:02Z'
    name: backfill-retryable-errors-29824470-5dpkb.18d577d97e9a0da2
    namespace: datasets-server
    resourceVersion: '39994602'
    uid: dc570131-f8e1-4aa7-8bce-abdeeededb07
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-1
  source:
    component: kubelet
    host: worker-1
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: backfill-retryable-errors-29824500-jg4gp
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: 28c13091-444d-410b-bf87-e362cf8d446a
  kind: Event
  lastTimestamp: '2026-09-15T11:00:00Z'
  message: Successfully assigned datasets-server/backfill-retryable-errors-29824500-jg4gp to worker-1
  metadata:
    creationTimestamp: '2026-09-15T11:00:00Z'
    name: backfill-retryable-errors-29824500-jg4gp.18d5797c189c380f
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: df465290-61ee-411a-9bac-27a7b386f7a4
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 4
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824500-jg4gp
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: 28c13091-444d-410b-bf87-e362cf8d446a
  kind: Event
  lastTimestamp: '2026-09-15T11:49:50Z'
  message: Started container backfill
  metadata:
    creationTimestamp: '2026-09-15T11:00:02Z'
    name: backfill-retryable-errors-29824500-jg4gp.18d5797c73e6a19c
    namespace: datasets-server
    resourceVersion: '39996402'
    uid: adf4e62d-6651-429e-8268-690ba43825b5
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-1
  source:
    component: kubelet
    host: worker-1
  type: Normal
- apiVersion: v1
  count: 4
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824500-jg4gp
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: 28c13091-444d-410b-bf87-e362cf8d446a
  kind: Event
  lastTimestamp: '2026-09-15T11:49:50Z'
  message: Container image "registry.example.com/cache-maintenance:sha-41d2" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:00:02Z'
    name: backfill-retryable-errors-29824500-jg4gp.18d5797c87ab6fd6
    namespace: datasets-server
    resourceVersion: '39996402'
    uid: 475287aa-5408-49ac-a601-ddd03170f437
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-1
  source:
    component: kubelet
    host: worker-1
  type: Normal
- apiVersion: v1
  count: 4
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824500-jg4gp
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: 28c13091-444d-410b-bf87-e362cf8d446a
  kind: Event
  lastTimestamp: '2026-09-15T11:49:50Z'
  message: 'Created container: backfill'
  metadata:
    creationTimestamp: '2026-09-15T11:00:02Z'
    name: backfill-retryable-errors-29824500-jg4gp.18d5797c94bf0302
    namespace: datasets-server
    resourceVersion: '39996402'
    uid: 4774bc58-c5f8-4c16-b786-0b5011c58ef0
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-1
  source:
    component: kubelet
    host: worker-1
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: backfill-retryable-errors-29824500
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: f94d6204-6808-493f-9fed-2c43e256a6dc
  kind: Event
  lastTimestamp: '2026-09-15T11:00:00Z'
  message: 'Created pod: backfill-retryable-errors-29824500-jg4gp'
  metadata:
    creationTimestamp: '2026-09-15T11:00:00Z'
    name: backfill-retryable-errors-29824500.18d5797c08893bc9
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: 1d870966-0710-4430-b071-d87954c63cd8
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: backfill-retryable-errors-29824530-dpzlv
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 89d7fd6c-ce77-4f00-acf2-7e7685197ff4
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: Successfully assigned datasets-server/backfill-retryable-errors-29824530-dpzlv to worker-3
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: backfill-retryable-errors-29824530-dpzlv.18d57b1f2a89a7a9
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: bcae8081-bdf0-40aa-b0b5-156bb82c9074
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 2
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824530-dpzlv
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 89d7fd6c-ce77-4f00-acf2-7e7685197ff4
  kind: Event
  lastTimestamp: '2026-09-15T11:46:10Z'
  message: Started container backfill
  metadata:
    creationTimestamp: '2026-09-15T11:30:02Z'
    name: backfill-retryable-errors-29824530-dpzlv.18d57b1f7def3fbd
    namespace: datasets-server
    resourceVersion: '39998202'
    uid: f0bbac67-aa38-40a1-aba2-5efe311c6eb6
  reason: Started
  reportingComponent: kubelet
  reportingInstance: worker-3
  source:
    component: kubelet
    host: worker-3
  type: Normal
- apiVersion: v1
  count: 2
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824530-dpzlv
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 89d7fd6c-ce77-4f00-acf2-7e7685197ff4
  kind: Event
  lastTimestamp: '2026-09-15T11:46:10Z'
  message: Container image "registry.example.com/cache-maintenance:sha-41d2" already present on machine
  metadata:
    creationTimestamp: '2026-09-15T11:30:02Z'
    name: backfill-retryable-errors-29824530-dpzlv.18d57b1f89023ee4
    namespace: datasets-server
    resourceVersion: '39998202'
    uid: 688c7015-aab9-4e49-8f2d-479681d2c7de
  reason: Pulled
  reportingComponent: kubelet
  reportingInstance: worker-3
  source:
    component: kubelet
    host: worker-3
  type: Normal
- apiVersion: v1
  count: 2
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:02Z'
  involvedObject:
    apiVersion: v1
    fieldPath: spec.containers{backfill}
    kind: Pod
    name: backfill-retryable-errors-29824530-dpzlv
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 89d7fd6c-ce77-4f00-acf2-7e7685197ff4
  kind: Event
  lastTimestamp: '2026-09-15T11:46:10Z'
  message: 'Created container: backfill'
  metadata:
    creationTimestamp: '2026-09-15T11:30:02Z'
    name: backfill-retryable-errors-29824530-dpzlv.18d57b1f8aa9f241
    namespace: datasets-server
    resourceVersion: '39998202'
    uid: 8dedf9fb-4bb0-4f20-b27c-40266703b636
  reason: Created
  reportingComponent: kubelet
  reportingInstance: worker-3
  source:
    component: kubelet
    host: worker-3
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: backfill-retryable-errors-29824530
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 2db69edb-42de-4fcc-b86c-2ca2e08596db
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: 'Created pod: backfill-retryable-errors-29824530-dpzlv'
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: backfill-retryable-errors-29824530.18d57b1f29ed5d5b
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 9d9262af-2c8d-4e44-a71e-43a6bf85bf0e
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T12:00:00Z'
  involvedObject:
    apiVersion: v1
    kind: Pod
    name: backfill-retryable-errors-29824560-2xjhb
    namespace: datasets-server
    resourceVersion: '40000000'
    uid: b24445a7-b7e5-4481-b1c6-81ec935f2b0a
  kind: Event
  lastTimestamp: '2026-09-15T12:00:00Z'
  message: Successfully assigned datasets-server/backfill-retryable-errors-29824560-2xjhb to worker-1
  metadata:
    creationTimestamp: '2026-09-15T12:00:00Z'
    name: backfill-retryable-errors-29824560-2xjhb.18d57cc22f839a6d
    namespace: datasets-server
    resourceVersion: '40000000'
    uid: 25c73c44-3e75-43b4-a64f-a6637e8f8095
  reason: Scheduled
  reportingComponent: default-scheduler
  reportingInstance: ''
  source:
    component: default-scheduler
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T12:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: backfill-retryable-errors-29824560
    namespace: datasets-server
    resourceVersion: '40000000'
    uid: a2086977-a9f2-4336-83f4-a9a948a639d0
  kind: Event
  lastTimestamp: '2026-09-15T12:00:00Z'
  message: 'Created pod: backfill-retryable-errors-29824560-2xjhb'
  metadata:
    creationTimestamp: '2026-09-15T12:00:00Z'
    name: backfill-retryable-errors-29824560.18d57cc240ed5aba
    namespace: datasets-server
    resourceVersion: '40000000'
    uid: c03f3538-e485-4aa1-816b-6287b00805cc
  reason: SuccessfulCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: backfill-retryable-errors
    namespace: datasets-server
    resourceVersion: '34816000'
    uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
  kind: Event
  lastTimestamp: '2026-09-15T11:00:00Z'
  message: Created job backfill-retryable-errors-29824500
  metadata:
    creationTimestamp: '2026-09-15T11:00:00Z'
    name: backfill-retryable-errors.18d5797c0df0cb0a
    namespace: datasets-server
    resourceVersion: '39996400'
    uid: ee0caeb5-ecfe-4b99-a790-cebdbfddc3d9
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:30:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: backfill-retryable-errors
    namespace: datasets-server
    resourceVersion: '34816000'
    uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
  kind: Event
  lastTimestamp: '2026-09-15T11:30:00Z'
  message: Created job backfill-retryable-errors-29824530
  metadata:
    creationTimestamp: '2026-09-15T11:30:00Z'
    name: backfill-retryable-errors.18d57b1f23bc91d7
    namespace: datasets-server
    resourceVersion: '39998200'
    uid: 09cb3942-43f5-4a85-bbc9-f87af668a617
  reason: SuccessfulCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:42:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: backfill-retryable-errors
    namespace: datasets-server
    resourceVersion: '34816000'
    uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
  kind: Event
  lastTimestamp: '2026-09-15T11:42:00Z'
  message: 'Saw completed job: backfill-retryable-errors-29824440, condition: Failed'
  metadata:
    creationTimestamp: '2026-09-15T11:42:00Z'
    name: backfill-retryable-errors.18d57bc6bd6f9992
    namespace: datasets-server
    resourceVersion: '39998920'
    uid: a79ac9aa-9b4e-4c24-9479-e1e6c9277d9b
  reason: SawCompletedJob
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Normal
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T12:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: backfill-retryable-errors
    namespace: datasets-server
    resourceVersion: '34816000'
    uid: 958ca9ba-0cd6-40c2-8ea2-622b504867ba
  kind: Event
  lastTimestamp: '2026-09-15T12:00:00Z'
  message: Created job backfill-retryable-errors-29824560
  metadata:
    creationTimestamp: '2026-09-15T12:00:00Z'
    name: backfill-retryable-errors.18d57cc23e927813
    namespace: datasets-server
    resourceVersion: '40000000'
    uid: f3b63fe1-d184-4324-97e8-392a55cee5db
  reason: SuccessfulCreate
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
      uid: e45b712e-b822-4688-90a4-44329cd6c852
    resourceVersion: '29632000'
    uid: 714c7df4-e434-4d51-8158-1092f335cba3
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:52.332711Z'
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
      uid: be6033f7-28be-4288-a5af-6e39722764e6
    resourceVersion: '29632000'
    uid: 8c41561b-e827-41b9-94a0-2e536d3ee1dc
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:59.529298Z'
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
      uid: 46fde062-a33d-47af-9701-410d3f4b1a70
    resourceVersion: '29632000'
    uid: c074718e-425a-409f-b337-c59979844388
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.903342Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '29632000'
    uid: 222282e1-74da-4ebf-9f11-5b76d92c9227
  spec:
    acquireTime: '2026-08-26T12:00:00.840346Z'
    holderIdentity: control-1_1b494e15-e2ad-4909-8521-bf2ddc45d539
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.962037Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '29632000'
    uid: 8f15ba58-fce6-4504-87f8-424daae65fc1
  spec:
    acquireTime: '2026-08-26T12:00:00.624377Z'
    holderIdentity: control-1_2d06e8cf-3805-4907-acd6-6193c7468f59
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.487213Z'
kind: List
metadata:
  resourceVersion: ''
