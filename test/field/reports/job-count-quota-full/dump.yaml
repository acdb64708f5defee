apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-10T01:00:00Z'
    creationTimestamp: '2026-09-10T01:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
      batch.kubernetes.io/job-name: refresh-de-29816700
      controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
      job-name: refresh-de-29816700
    name: refresh-de-29816700
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-de
      uid: e00902c7-7ebf-4206-8673-47214cdd2055
    resourceVersion: '9822016'
    uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
          batch.kubernetes.io/job-name: refresh-de-29816700
          controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
          job-name: refresh-de-29816700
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
    completionTime: '2026-09-10T01:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-10T01:10:03Z'
      lastTransitionTime: '2026-09-10T01:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-10T01:10:03Z'
      lastTransitionTime: '2026-09-10T01:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-10T01:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-11T01:00:00Z'
    creationTimestamp: '2026-09-11T01:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
      batch.kubernetes.io/job-name: refresh-de-29818140
      controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
      job-name: refresh-de-29818140
    name: refresh-de-29818140
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-de
      uid: e00902c7-7ebf-4206-8673-47214cdd2055
    resourceVersion: '9096672'
    uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
          batch.kubernetes.io/job-name: refresh-de-29818140
          controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
          job-name: refresh-de-29818140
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
    completionTime: '2026-09-11T01:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-11T01:10:03Z'
      lastTransitionTime: '2026-09-11T01:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-11T01:10:03Z'
      lastTransitionTime: '2026-09-11T01:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-11T01:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-12T01:00:00Z'
    creationTimestamp: '2026-09-12T01:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
      batch.kubernetes.io/job-name: refresh-de-29819580
      controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
      job-name: refresh-de-29819580
    name: refresh-de-29819580
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-de
      uid: e00902c7-7ebf-4206-8673-47214cdd2055
    resourceVersion: '9708809'
    uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
          batch.kubernetes.io/job-name: refresh-de-29819580
          controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
          job-name: refresh-de-29819580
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
    completionTime: '2026-09-12T01:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-12T01:10:03Z'
      lastTransitionTime: '2026-09-12T01:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-12T01:10:03Z'
      lastTransitionTime: '2026-09-12T01:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-12T01:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-10T03:00:00Z'
    creationTimestamp: '2026-09-10T03:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
      batch.kubernetes.io/job-name: refresh-es-29816820
      controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
      job-name: refresh-es-29816820
    name: refresh-es-29816820
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-es
      uid: c9d488b1-cfbf-4360-9cfc-865239194242
    resourceVersion: '9351621'
    uid: 00460d69-2ed6-4411-9b49-156137c60e98
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
          batch.kubernetes.io/job-name: refresh-es-29816820
          controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
          job-name: refresh-es-29816820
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
    completionTime: '2026-09-10T03:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-10T03:10:03Z'
      lastTransitionTime: '2026-09-10T03:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-10T03:10:03Z'
      lastTransitionTime: '2026-09-10T03:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-10T03:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-11T03:00:00Z'
    creationTimestamp: '2026-09-11T03:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
      batch.kubernetes.io/job-name: refresh-es-29818260
      controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
      job-name: refresh-es-29818260
    name: refresh-es-29818260
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-es
      uid: c9d488b1-cfbf-4360-9cfc-865239194242
    resourceVersion: '9408437'
    uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
          batch.kubernetes.io/job-name: refresh-es-29818260
          controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
          job-name: refresh-es-29818260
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
    completionTime: '2026-09-11T03:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-11T03:10:03Z'
      lastTransitionTime: '2026-09-11T03:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-11T03:10:03Z'
      lastTransitionTime: '2026-09-11T03:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-11T03:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-12T03:00:00Z'
    creationTimestamp: '2026-09-12T03:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
      batch.kubernetes.io/job-name: refresh-es-29819700
      controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
      job-name: refresh-es-29819700
    name: refresh-es-29819700
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-es
      uid: c9d488b1-cfbf-4360-9cfc-865239194242
    resourceVersion: '9716067'
    uid: b6104b84-e490-4d49-8c47-93d795850e21
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
          batch.kubernetes.io/job-name: refresh-es-29819700
          controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
          job-name: refresh-es-29819700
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
    completionTime: '2026-09-12T03:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-12T03:10:03Z'
      lastTransitionTime: '2026-09-12T03:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-12T03:10:03Z'
      lastTransitionTime: '2026-09-12T03:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-12T03:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-10T02:00:00Z'
    creationTimestamp: '2026-09-10T02:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
      batch.kubernetes.io/job-name: refresh-fr-29816760
      controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
      job-name: refresh-fr-29816760
    name: refresh-fr-29816760
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-fr
      uid: 9c1caaf7-5e87-46ed-88da-f4016b4013ef
    resourceVersion: '9651903'
    uid: 449274d2-ea59-479a-ad3a-32a86af25748
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
          batch.kubernetes.io/job-name: refresh-fr-29816760
          controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
          job-name: refresh-fr-29816760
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
    completionTime: '2026-09-10T02:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-10T02:10:03Z'
      lastTransitionTime: '2026-09-10T02:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-10T02:10:03Z'
      lastTransitionTime: '2026-09-10T02:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-10T02:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-11T02:00:00Z'
    creationTimestamp: '2026-09-11T02:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
      batch.kubernetes.io/job-name: refresh-fr-29818200
      controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
      job-name: refresh-fr-29818200
    name: refresh-fr-29818200
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-fr
      uid: 9c1caaf7-5e87-46ed-88da-f4016b4013ef
    resourceVersion: '9198659'
    uid: fa619774-8d11-4e37-8172-8a07bbab27f6
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
          batch.kubernetes.io/job-name: refresh-fr-29818200
          controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
          job-name: refresh-fr-29818200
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
    completionTime: '2026-09-11T02:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-11T02:10:03Z'
      lastTransitionTime: '2026-09-11T02:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-11T02:10:03Z'
      lastTransitionTime: '2026-09-11T02:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-11T02:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-12T02:00:00Z'
    creationTimestamp: '2026-09-12T02:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
      batch.kubernetes.io/job-name: refresh-fr-29819640
      controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
      job-name: refresh-fr-29819640
    name: refresh-fr-29819640
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-fr
      uid: 9c1caaf7-5e87-46ed-88da-f4016b4013ef
    resourceVersion: '9014947'
    uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
          batch.kubernetes.io/job-name: refresh-fr-29819640
          controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
          job-name: refresh-fr-29819640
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
    completionTime: '2026-09-12T02:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-12T02:10:03Z'
      lastTransitionTime: '2026-09-12T02:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-12T02:10:03Z'
      lastTransitionTime: '2026-09-12T02:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-12T02:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-10T06:00:00Z'
    creationTimestamp: '2026-09-10T06:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
      batch.kubernetes.io/job-name: refresh-pt-29817000
      controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
      job-name: refresh-pt-29817000
    name: refresh-pt-29817000
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-pt
      uid: fc8e80b3-6f0e-4289-a3a5-ef88ef02090b
    resourceVersion: '9264067'
    uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
          batch.kubernetes.io/job-name: refresh-pt-29817000
          controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
          job-name: refresh-pt-29817000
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
    completionTime: '2026-09-10T06:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-10T06:10:03Z'
      lastTransitionTime: '2026-09-10T06:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-10T06:10:03Z'
      lastTransitionTime: '2026-09-10T06:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-10T06:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-11T06:00:00Z'
    creationTimestamp: '2026-09-11T06:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
      batch.kubernetes.io/job-name: refresh-pt-29818440
      controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
      job-name: refresh-pt-29818440
    name: refresh-pt-29818440
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-pt
      uid: fc8e80b3-6f0e-4289-a3a5-ef88ef02090b
    resourceVersion: '9638115'
    uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
          batch.kubernetes.io/job-name: refresh-pt-29818440
          controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
          job-name: refresh-pt-29818440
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
    completionTime: '2026-09-11T06:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-11T06:10:03Z'
      lastTransitionTime: '2026-09-11T06:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-11T06:10:03Z'
      lastTransitionTime: '2026-09-11T06:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-11T06:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    annotations:
      batch.kubernetes.io/cronjob-scheduled-timestamp: '2026-09-12T06:00:00Z'
    creationTimestamp: '2026-09-12T06:00:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
      batch.kubernetes.io/job-name: refresh-pt-29819880
      controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
      job-name: refresh-pt-29819880
    name: refresh-pt-29819880
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: CronJob
      name: refresh-pt
      uid: fc8e80b3-6f0e-4289-a3a5-ef88ef02090b
    resourceVersion: '9464779'
    uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
          batch.kubernetes.io/job-name: refresh-pt-29819880
          controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
          job-name: refresh-pt-29819880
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
    completionTime: '2026-09-12T06:10:03Z'
    conditions:
    - lastProbeTime: '2026-09-12T06:10:03Z'
      lastTransitionTime: '2026-09-12T06:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: SuccessCriteriaMet
    - lastProbeTime: '2026-09-12T06:10:03Z'
      lastTransitionTime: '2026-09-12T06:10:03Z'
      message: Reached expected number of succeeded pods
      reason: CompletionsReached
      status: 'True'
      type: Complete
    ready: 0
    startTime: '2026-09-12T06:00:00Z'
    succeeded: 1
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: refresh-de
    namespace: wordlists
    resourceVersion: '9360160'
    uid: e00902c7-7ebf-4206-8673-47214cdd2055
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
    schedule: 0 1 * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-12T01:00:00Z'
    lastSuccessfulTime: '2026-09-12T01:10:03Z'
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: refresh-es
    namespace: wordlists
    resourceVersion: '9795158'
    uid: c9d488b1-cfbf-4360-9cfc-865239194242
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
    schedule: 0 3 * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-12T03:00:00Z'
    lastSuccessfulTime: '2026-09-12T03:10:03Z'
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: refresh-fr
    namespace: wordlists
    resourceVersion: '9593851'
    uid: 9c1caaf7-5e87-46ed-88da-f4016b4013ef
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
    schedule: 0 2 * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-12T02:00:00Z'
    lastSuccessfulTime: '2026-09-12T02:10:03Z'
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    creationTimestamp: '2026-07-17T12:00:00Z'
    generation: 1
    name: refresh-pt
    namespace: wordlists
    resourceVersion: '9204268'
    uid: fc8e80b3-6f0e-4289-a3a5-ef88ef02090b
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
    schedule: 0 6 * * *
    successfulJobsHistoryLimit: 3
    suspend: false
  status:
    lastScheduleTime: '2026-09-12T06:00:00Z'
    lastSuccessfulTime: '2026-09-12T06:10:03Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 4ef8aa38922766581e27a1c08a6a63ec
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
      uid: 6513270e-269e-4d37-b2a7-4de452e6b438
    resourceVersion: '9151262'
    uid: 6b4cb242-4a23-4596-a217-beaddbc496cb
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
    - containerID: containerd://a38fd547923a736994e3bf911a61dbe22e44158bae97ba94d0eda82f8f6d0558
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
    podIP: 10.244.1.50
    podIPs:
    - ip: 10.244.1.50
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.mirror: 5c90a9587403e430ec66a78795e761d1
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
      uid: 6513270e-269e-4d37-b2a7-4de452e6b438
    resourceVersion: '9488218'
    uid: 506bf2ef-c6f8-4718-ad76-b07e881ed162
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
    - containerID: containerd://14f4733f3e7d1bfbc7a2ea20b2f14c942e05319acb5c74273f98e2774cbd87ad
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
    podIP: 10.244.1.149
    podIPs:
    - ip: 10.244.1.149
    qosClass: BestEffort
    startTime: '2026-08-26T12:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-10T01:00:00Z'
    generateName: refresh-de-29816700-
    labels:
      batch.kubernetes.io/controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
      batch.kubernetes.io/job-name: refresh-de-29816700
      controller-uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
      job-name: refresh-de-29816700
    name: refresh-de-29816700-f28wm
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-de-29816700
      uid: 4d82feac-ab62-46cd-b672-d6ae12b80aed
    resourceVersion: '9700273'
    uid: fd68373b-29ac-41a5-bcbd-1f5ae28af604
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
        name: kube-api-access-jfq2d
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
    - name: kube-api-access-jfq2d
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
      lastTransitionTime: '2026-09-10T01:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T01:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T01:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T01:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T01:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://6760136783feb17bfe7b8ae46e7836a4b4d19ec12955d6f03945336bd51b1815
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://6760136783feb17bfe7b8ae46e7836a4b4d19ec12955d6f03945336bd51b1815
          exitCode: 0
          finishedAt: '2026-09-10T01:10:00Z'
          reason: Completed
          startedAt: '2026-09-10T01:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.88
    podIPs:
    - ip: 10.244.1.88
    qosClass: BestEffort
    startTime: '2026-09-10T01:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-11T01:00:00Z'
    generateName: refresh-de-29818140-
    labels:
      batch.kubernetes.io/controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
      batch.kubernetes.io/job-name: refresh-de-29818140
      controller-uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
      job-name: refresh-de-29818140
    name: refresh-de-29818140-zbspb
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-de-29818140
      uid: 518ae452-5b4b-4b75-b21c-52966bd8c676
    resourceVersion: '9109869'
    uid: e05b3e13-f8c1-40fb-ba82-8159c9d22950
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
        name: kube-api-access-lvrc9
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
    - name: kube-api-access-lvrc9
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
      lastTransitionTime: '2026-09-11T01:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T01:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T01:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T01:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T01:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://453bf4912e7a26e9c76c603fe7e8f9f60a227385459c945c43fc052715850a03
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://453bf4912e7a26e9c76c603fe7e8f9f60a227385459c945c43fc052715850a03
          exitCode: 0
          finishedAt: '2026-09-11T01:10:00Z'
          reason: Completed
          startedAt: '2026-09-11T01:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.195
    podIPs:
    - ip: 10.244.1.195
    qosClass: BestEffort
    startTime: '2026-09-11T01:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-12T01:00:00Z'
    generateName: refresh-de-29819580-
    labels:
      batch.kubernetes.io/controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
      batch.kubernetes.io/job-name: refresh-de-29819580
      controller-uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
      job-name: refresh-de-29819580
    name: refresh-de-29819580-5jg7t
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-de-29819580
      uid: d97e967b-6c18-4982-91dc-ec53212a8d9b
    resourceVersion: '9665258'
    uid: 044f1574-f037-4fc6-84d8-2a531289bafa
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
        name: kube-api-access-xdcxp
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
    - name: kube-api-access-xdcxp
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
      lastTransitionTime: '2026-09-12T01:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T01:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T01:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T01:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T01:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://110e2cb638efbaebdb31ccd29bb183e11570266b42b38755cd37880e16ac4191
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://110e2cb638efbaebdb31ccd29bb183e11570266b42b38755cd37880e16ac4191
          exitCode: 0
          finishedAt: '2026-09-12T01:10:00Z'
          reason: Completed
          startedAt: '2026-09-12T01:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.69
    podIPs:
    - ip: 10.244.1.69
    qosClass: BestEffort
    startTime: '2026-09-12T01:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-10T03:00:00Z'
    generateName: refresh-es-29816820-
    labels:
      batch.kubernetes.io/controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
      batch.kubernetes.io/job-name: refresh-es-29816820
      controller-uid: 00460d69-2ed6-4411-9b49-156137c60e98
      job-name: refresh-es-29816820
    name: refresh-es-29816820-nqrhr
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-es-29816820
      uid: 00460d69-2ed6-4411-9b49-156137c60e98
    resourceVersion: '9244118'
    uid: a1320b9d-4de2-48ad-8cb5-9aa705c22d3f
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
        name: kube-api-access-bkdnc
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
    - name: kube-api-access-bkdnc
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
      lastTransitionTime: '2026-09-10T03:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T03:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T03:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T03:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T03:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://a854c83427be9ab1c0236e49da6e6d8e8778f742f527b5c295e8c93e15a0a8ae
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://a854c83427be9ab1c0236e49da6e6d8e8778f742f527b5c295e8c93e15a0a8ae
          exitCode: 0
          finishedAt: '2026-09-10T03:10:00Z'
          reason: Completed
          startedAt: '2026-09-10T03:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.230
    podIPs:
    - ip: 10.244.1.230
    qosClass: BestEffort
    startTime: '2026-09-10T03:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-11T03:00:00Z'
    generateName: refresh-es-29818260-
    labels:
      batch.kubernetes.io/controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
      batch.kubernetes.io/job-name: refresh-es-29818260
      controller-uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
      job-name: refresh-es-29818260
    name: refresh-es-29818260-2zrkv
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-es-29818260
      uid: 98b81c66-e10c-467d-88b6-eaffb74b589b
    resourceVersion: '9549199'
    uid: 23a9a9da-816b-4332-8fed-943bb3783a7c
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
        name: kube-api-access-f5zrp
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
    - name: kube-api-access-f5zrp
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
      lastTransitionTime: '2026-09-11T03:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T03:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T03:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T03:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T03:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://d38f8c45041dcd94cdff5a1cd01a914cd5be785a9187df42811e7616c0bbe6ed
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://d38f8c45041dcd94cdff5a1cd01a914cd5be785a9187df42811e7616c0bbe6ed
          exitCode: 0
          finishedAt: '2026-09-11T03:10:00Z'
          reason: Completed
          startedAt: '2026-09-11T03:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.177
    podIPs:
    - ip: 10.244.1.177
    qosClass: BestEffort
    startTime: '2026-09-11T03:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-12T03:00:00Z'
    generateName: refresh-es-29819700-
    labels:
      batch.kubernetes.io/controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
      batch.kubernetes.io/job-name: refresh-es-29819700
      controller-uid: b6104b84-e490-4d49-8c47-93d795850e21
      job-name: refresh-es-29819700
    name: refresh-es-29819700-8wdcw
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-es-29819700
      uid: b6104b84-e490-4d49-8c47-93d795850e21
    resourceVersion: '9276606'
    uid: 7d42646f-3e9b-468f-ae40-01e3880cb401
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
        name: kube-api-access-8nqcb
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
    - name: kube-api-access-8nqcb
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
      lastTransitionTime: '2026-09-12T03:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T03:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T03:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T03:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T03:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://e5d9fe8180c2b5f1eeb89ff1bf8e51aa11f2d44dcc35e83474fa941200d93534
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://e5d9fe8180c2b5f1eeb89ff1bf8e51aa11f2d44dcc35e83474fa941200d93534
          exitCode: 0
          finishedAt: '2026-09-12T03:10:00Z'
          reason: Completed
          startedAt: '2026-09-12T03:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.139
    podIPs:
    - ip: 10.244.1.139
    qosClass: BestEffort
    startTime: '2026-09-12T03:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-10T02:00:00Z'
    generateName: refresh-fr-29816760-
    labels:
      batch.kubernetes.io/controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
      batch.kubernetes.io/job-name: refresh-fr-29816760
      controller-uid: 449274d2-ea59-479a-ad3a-32a86af25748
      job-name: refresh-fr-29816760
    name: refresh-fr-29816760-fsjdg
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-fr-29816760
      uid: 449274d2-ea59-479a-ad3a-32a86af25748
    resourceVersion: '9186541'
    uid: ac127e93-8005-4e74-b218-88ff4a3adf99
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
        name: kube-api-access-chll2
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
    - name: kube-api-access-chll2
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
      lastTransitionTime: '2026-09-10T02:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T02:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T02:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T02:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T02:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://03edb92009758340401d68fbfe977c5604a65651cdbde74758d50f1b4540f426
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://03edb92009758340401d68fbfe977c5604a65651cdbde74758d50f1b4540f426
          exitCode: 0
          finishedAt: '2026-09-10T02:10:00Z'
          reason: Completed
          startedAt: '2026-09-10T02:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.6
    podIPs:
    - ip: 10.244.1.6
    qosClass: BestEffort
    startTime: '2026-09-10T02:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-11T02:00:00Z'
    generateName: refresh-fr-29818200-
    labels:
      batch.kubernetes.io/controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
      batch.kubernetes.io/job-name: refresh-fr-29818200
      controller-uid: fa619774-8d11-4e37-8172-8a07bbab27f6
      job-name: refresh-fr-29818200
    name: refresh-fr-29818200-rjqww
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-fr-29818200
      uid: fa619774-8d11-4e37-8172-8a07bbab27f6
    resourceVersion: '9208272'
    uid: 57bb7d97-3ac4-4a9a-bb81-392137161c16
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
        name: kube-api-access-ws69l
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
    - name: kube-api-access-ws69l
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
      lastTransitionTime: '2026-09-11T02:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T02:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T02:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T02:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T02:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://fd4bd030679a44dd23c49caea2cf62baba958810b4ebf4b6e1c60aa3d510bb04
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://fd4bd030679a44dd23c49caea2cf62baba958810b4ebf4b6e1c60aa3d510bb04
          exitCode: 0
          finishedAt: '2026-09-11T02:10:00Z'
          reason: Completed
          startedAt: '2026-09-11T02:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.90
    podIPs:
    - ip: 10.244.1.90
    qosClass: BestEffort
    startTime: '2026-09-11T02:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-12T02:00:00Z'
    generateName: refresh-fr-29819640-
    labels:
      batch.kubernetes.io/controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
      batch.kubernetes.io/job-name: refresh-fr-29819640
      controller-uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
      job-name: refresh-fr-29819640
    name: refresh-fr-29819640-c2jgd
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-fr-29819640
      uid: 213bca7f-d644-4e2f-8dec-6823fb5c9d56
    resourceVersion: '9165185'
    uid: 2f733b05-759e-4559-8b94-af3a4b05e1ae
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
        name: kube-api-access-56xkj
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
    - name: kube-api-access-56xkj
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
      lastTransitionTime: '2026-09-12T02:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T02:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T02:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T02:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T02:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://f8fdd20854348156f637a4685d385e064363e5d900ed6b0272218fdc44df96ff
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://f8fdd20854348156f637a4685d385e064363e5d900ed6b0272218fdc44df96ff
          exitCode: 0
          finishedAt: '2026-09-12T02:10:00Z'
          reason: Completed
          startedAt: '2026-09-12T02:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.142
    podIPs:
    - ip: 10.244.1.142
    qosClass: BestEffort
    startTime: '2026-09-12T02:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-10T06:00:00Z'
    generateName: refresh-pt-29817000-
    labels:
      batch.kubernetes.io/controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
      batch.kubernetes.io/job-name: refresh-pt-29817000
      controller-uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
      job-name: refresh-pt-29817000
    name: refresh-pt-29817000-hr2ls
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-pt-29817000
      uid: 072a98d2-3606-4efc-9fb8-5c0dd37ee915
    resourceVersion: '9867318'
    uid: 6bae4b5b-844a-4034-a77f-fe48d0a6ec17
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
        name: kube-api-access-5cz7w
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
    - name: kube-api-access-5cz7w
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
      lastTransitionTime: '2026-09-10T06:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T06:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T06:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T06:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-10T06:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://82b335998604871926debfdb8825ae562179b37d806c10b5e0cfab4ceaefc4d2
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://82b335998604871926debfdb8825ae562179b37d806c10b5e0cfab4ceaefc4d2
          exitCode: 0
          finishedAt: '2026-09-10T06:10:00Z'
          reason: Completed
          startedAt: '2026-09-10T06:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.6
    podIPs:
    - ip: 10.244.1.6
    qosClass: BestEffort
    startTime: '2026-09-10T06:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-11T06:00:00Z'
    generateName: refresh-pt-29818440-
    labels:
      batch.kubernetes.io/controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
      batch.kubernetes.io/job-name: refresh-pt-29818440
      controller-uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
      job-name: refresh-pt-29818440
    name: refresh-pt-29818440-b4gqz
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-pt-29818440
      uid: 2ee0289d-c6c9-4b92-b0ac-06acdf703017
    resourceVersion: '9260565'
    uid: 0e8bec94-8f6f-415f-a21b-37ca1b29fc99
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
        name: kube-api-access-tlrs4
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
    - name: kube-api-access-tlrs4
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
      lastTransitionTime: '2026-09-11T06:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T06:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T06:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T06:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-11T06:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://8fcd7f4073c1cd2c81f98b521905d591c5b2e75a0acd8be146e4099030f97058
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://8fcd7f4073c1cd2c81f98b521905d591c5b2e75a0acd8be146e4099030f97058
          exitCode: 0
          finishedAt: '2026-09-11T06:10:00Z'
          reason: Completed
          startedAt: '2026-09-11T06:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.9
    podIPs:
    - ip: 10.244.1.9
    qosClass: BestEffort
    startTime: '2026-09-11T06:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2026-09-12T06:00:00Z'
    generateName: refresh-pt-29819880-
    labels:
      batch.kubernetes.io/controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
      batch.kubernetes.io/job-name: refresh-pt-29819880
      controller-uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
      job-name: refresh-pt-29819880
    name: refresh-pt-29819880-l9vhk
    namespace: wordlists
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: refresh-pt-29819880
      uid: 1038f0b5-e998-40ee-a4dd-f9b9c28ee907
    resourceVersion: '9586692'
    uid: 4274a3eb-ed84-491e-b132-bf2de040015c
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
        name: kube-api-access-r4rjs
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
    - name: kube-api-access-r4rjs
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
      lastTransitionTime: '2026-09-12T06:10:01Z'
      status: 'False'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T06:00:00Z'
      reason: PodCompleted
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T06:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T06:10:01Z'
      reason: PodCompleted
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-12T06:00:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://1f229dd06aa8b9e0231b3e14729135bdd70a39d133dcd77ff179f2d2e48b9662
      image: registry.example.com/refresh:2.3.1
      imageID: registry.example.com/refresh@sha256:9282b366a98c5cf5967e81818ded059d9282b366a98c5cf5967e81818ded059d
      lastState: {}
      name: refresh
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://1f229dd06aa8b9e0231b3e14729135bdd70a39d133dcd77ff179f2d2e48b9662
          exitCode: 0
          finishedAt: '2026-09-12T06:10:00Z'
          reason: Completed
          startedAt: '2026-09-12T06:00:02Z'
    hostIP: 10.0.0.11
    hostIPs:
    - ip: 10.0.0.11
    phase: Succeeded
    podIP: 10.244.1.102
    podIPs:
    - ip: 10.244.1.102
    qosClass: BestEffort
    startTime: '2026-09-12T06:00:00Z'
- apiVersion: v1
  count: 39
  eventTime: null
  firstTimestamp: '2026-09-15T01:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: refresh-de
    namespace: wordlists
    resourceVersion: '9360160'
    uid: e00902c7-7ebf-4206-8673-47214cdd2055
  kind: Event
  lastTimestamp: '2026-09-15T11:55:00Z'
  message: 'Error creating job: jobs.batch "refresh-de-29823900" is forbidden: exceeded quota: team-objects, requested: count/jobs.batch=1, used: count/jobs.batch=12, limited: count/jobs.batch=12'
  metadata:
    creationTimestamp: '2026-09-15T01:00:00Z'
    name: refresh-de.18d558be36395481
    namespace: wordlists
    resourceVersion: '9579929'
    uid: 56d2a68c-02f4-4342-b42a-80631f2642aa
  reason: FailedCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Warning
- apiVersion: v1
  count: 33
  eventTime: null
  firstTimestamp: '2026-09-15T03:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: refresh-es
    namespace: wordlists
    resourceVersion: '9795158'
    uid: c9d488b1-cfbf-4360-9cfc-865239194242
  kind: Event
  lastTimestamp: '2026-09-15T11:52:00Z'
  message: 'Error creating job: jobs.batch "refresh-es-29824020" is forbidden: exceeded quota: team-objects, requested: count/jobs.batch=1, used: count/jobs.batch=12, limited: count/jobs.batch=12'
  metadata:
    creationTimestamp: '2026-09-15T03:00:00Z'
    name: refresh-es.18d55f4a66554067
    namespace: wordlists
    resourceVersion: '9772578'
    uid: bee80626-10e8-4d01-86a7-4a63a8c7d9e0
  reason: FailedCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Warning
- apiVersion: v1
  count: 36
  eventTime: null
  firstTimestamp: '2026-09-15T02:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: refresh-fr
    namespace: wordlists
    resourceVersion: '9593851'
    uid: 9c1caaf7-5e87-46ed-88da-f4016b4013ef
  kind: Event
  lastTimestamp: '2026-09-15T11:53:30Z'
  message: 'Error creating job: jobs.batch "refresh-fr-29823960" is forbidden: exceeded quota: team-objects, requested: count/jobs.batch=1, used: count/jobs.batch=12, limited: count/jobs.batch=12'
  metadata:
    creationTimestamp: '2026-09-15T02:00:00Z'
    name: refresh-fr.18d55c04446f0786
    namespace: wordlists
    resourceVersion: '9324584'
    uid: e1e437b7-f735-4fe6-88d1-80113e940bb4
  reason: FailedCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
  type: Warning
- apiVersion: v1
  count: 23
  eventTime: null
  firstTimestamp: '2026-09-15T06:00:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: CronJob
    name: refresh-pt
    namespace: wordlists
    resourceVersion: '9204268'
    uid: fc8e80b3-6f0e-4289-a3a5-ef88ef02090b
  kind: Event
  lastTimestamp: '2026-09-15T11:53:10Z'
  message: 'Error creating job: jobs.batch "refresh-pt-29824200" is forbidden: exceeded quota: team-objects, requested: count/jobs.batch=1, used: count/jobs.batch=12, limited: count/jobs.batch=12'
  metadata:
    creationTimestamp: '2026-09-15T06:00:00Z'
    name: refresh-pt.18d5691d0ee869ac
    namespace: wordlists
    resourceVersion: '9449145'
    uid: 3d9a8079-abd0-47fb-9292-618550e40d54
  reason: FailedCreate
  reportingComponent: cronjob-controller
  reportingInstance: ''
  source:
    component: cronjob-controller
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
    resourceVersion: '9682554'
    uid: 6513270e-269e-4d37-b2a7-4de452e6b438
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
    resourceVersion: '9225127'
    uid: 81e74ef5-e8e2-4d94-8ed9-04759531985d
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
    resourceVersion: '9867017'
    uid: 0f21ddb6-6cad-4a26-8d11-6ece1738f7d9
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
      uid: 6513270e-269e-4d37-b2a7-4de452e6b438
    resourceVersion: '9383452'
    uid: 1818e811-892f-402b-923f-0824128b2f33
  spec:
    holderIdentity: cp-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.050631Z'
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
      uid: 81e74ef5-e8e2-4d94-8ed9-04759531985d
    resourceVersion: '9252353'
    uid: 11e20b8f-6b0d-449b-af03-675a1600a35a
  spec:
    holderIdentity: node-a
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.039317Z'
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
      uid: 0f21ddb6-6cad-4a26-8d11-6ece1738f7d9
    resourceVersion: '9657911'
    uid: a170b338-3926-4059-b28c-105d1fb17c23
  spec:
    holderIdentity: node-b
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:55.592921Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '9583705'
    uid: 0becd7b0-3898-4190-b9eb-dacc0cb1e29c
  spec:
    acquireTime: '2026-08-26T12:00:20.613984Z'
    holderIdentity: cp-1_93bd04cf-0fd6-40f1-b29d-0da9953f48f1
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.415949Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-06-17T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '9713451'
    uid: 7f150524-34b9-45df-9e77-69b10f4205b4
  spec:
    acquireTime: '2026-08-26T12:00:20.065839Z'
    holderIdentity: cp-1_b64ce422-8c38-4b29-98f1-35d25f557203
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: '2026-09-15T11:59:59.591783Z'
kind: List
metadata:
  resourceVersion: ''
