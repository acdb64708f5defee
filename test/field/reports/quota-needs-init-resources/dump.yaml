apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-15T11:34:00Z'
    generation: 1
    labels:
      batch.kubernetes.io/controller-uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
      batch.kubernetes.io/job-name: tidb-cluster-tidb-initializer
      controller-uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
      job-name: tidb-cluster-tidb-initializer
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  spec:
    backoffLimit: 1000
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
    suspend: false
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
          batch.kubernetes.io/job-name: tidb-cluster-tidb-initializer
          controller-uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
          job-name: tidb-cluster-tidb-initializer
      spec:
        containers:
        - command:
          - python
          - /usr/local/bin/init.py
          image: tnir/mysqlclient:latest
          imagePullPolicy: Always
          name: mysql-client
          resources:
            limits:
              cpu: 200m
              memory: 256Mi
            requests:
              cpu: 100m
              memory: 128Mi
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
          volumeMounts:
          - mountPath: /etc/tidb/password
            name: password
            readOnly: true
        dnsPolicy: ClusterFirst
        initContainers:
        - command:
          - sh
          - -c
          - until nc -z tidb-cluster-tidb 4000; do sleep 2; done
          image: busybox:1.26.2
          imagePullPolicy: IfNotPresent
          name: wait
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        restartPolicy: OnFailure
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
        volumes:
        - name: password
          secret:
            defaultMode: 420
            secretName: tidb-secret
  status:
    ready: 0
    startTime: '2026-09-15T11:34:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:00Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:34:00Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-rzvjj" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:34:00Z'
    name: tidb-cluster-tidb-initializer.18d57b57100e92c7
    namespace: karazhan
    resourceVersion: '8999688'
    uid: d4a96422-0c1b-485c-bb7b-96d0d6ca3394
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:01Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:34:01Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-qnb6m" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:34:01Z'
    name: tidb-cluster-tidb-initializer.18d57b573070e8ca
    namespace: karazhan
    resourceVersion: '8999688'
    uid: f08255e9-7ef2-4aa1-bd40-eb487192ef0d
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:34:03Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-fpzs9" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:34:03Z'
    name: tidb-cluster-tidb-initializer.18d57b57a7da5cb0
    namespace: karazhan
    resourceVersion: '8999688'
    uid: 275c52f8-4f4f-445b-9bda-80cd8b93060a
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:07Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:34:07Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-cx965" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:34:07Z'
    name: tidb-cluster-tidb-initializer.18d57b58a51d4ef9
    namespace: karazhan
    resourceVersion: '8999689'
    uid: 57654359-0538-4c02-a032-41ccfcd0c5b8
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:15Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:34:15Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-nngb5" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:34:15Z'
    name: tidb-cluster-tidb-initializer.18d57b5a82d6f59c
    namespace: karazhan
    resourceVersion: '8999691'
    uid: 4f73b20b-fbe6-46d6-b4ce-1801453f01f9
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:34:31Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:34:31Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-pnt6w" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:34:31Z'
    name: tidb-cluster-tidb-initializer.18d57b5e21b6abad
    namespace: karazhan
    resourceVersion: '8999694'
    uid: 97f83276-770a-43d3-b1ef-6b108358c184
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:35:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:35:03Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-mpc4b" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:35:03Z'
    name: tidb-cluster-tidb-initializer.18d57b6596505ff7
    namespace: karazhan
    resourceVersion: '8999700'
    uid: 1e84f626-d196-45f9-9cb9-a5e91ef76827
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:36:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:36:03Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-zblpf" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:36:03Z'
    name: tidb-cluster-tidb-initializer.18d57b738a6a8d63
    namespace: karazhan
    resourceVersion: '8999712'
    uid: 6cdf8894-51e9-4b06-a0c1-83fb0369ec80
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:37:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:37:03Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-k658z" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:37:03Z'
    name: tidb-cluster-tidb-initializer.18d57b8186408648
    namespace: karazhan
    resourceVersion: '8999724'
    uid: 04bad485-b860-40b3-9fcb-0e80e92f1e45
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 1
  eventTime: null
  firstTimestamp: '2026-09-15T11:38:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:38:03Z'
  message: 'Error creating: pods "tidb-cluster-tidb-initializer-6wh7g" is forbidden:
    failed quota: karazhan-quota: must specify limits.memory for: wait; requests.cpu
    for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:38:03Z'
    name: tidb-cluster-tidb-initializer.18d57b8f9785c406
    namespace: karazhan
    resourceVersion: '8999736'
    uid: 5d50c984-deab-4e41-890a-3606beb0eab7
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: v1
  count: 21
  eventTime: null
  firstTimestamp: '2026-09-15T11:39:03Z'
  involvedObject:
    apiVersion: batch/v1
    kind: Job
    name: tidb-cluster-tidb-initializer
    namespace: karazhan
    resourceVersion: '8999688'
    uid: e1553c57-e94f-4eb8-aad9-5aa247f7f420
  kind: Event
  lastTimestamp: '2026-09-15T11:59:03Z'
  message: '(combined from similar events): Error creating: pods "tidb-cluster-tidb-initializer-vnm4p"
    is forbidden: failed quota: karazhan-quota: must specify limits.memory for: wait;
    requests.cpu for: wait; requests.memory for: wait'
  metadata:
    creationTimestamp: '2026-09-15T11:39:03Z'
    name: tidb-cluster-tidb-initializer.18d57b9d70e11405
    namespace: karazhan
    resourceVersion: '8999748'
    uid: 1d125207-16a2-45be-b14b-4bb1add576ec
  reason: FailedCreate
  reportingComponent: job-controller
  reportingInstance: ''
  source:
    component: job-controller
  type: Warning
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: control-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: control-1
      uid: 0aa6f9c9-4f68-4c10-9212-4194782e8028
    resourceVersion: '5544000'
    uid: a6960317-30d2-4f51-b928-078bccb98a69
  spec:
    holderIdentity: control-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:52.636354Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: worker-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-1
      uid: 2ccd32b9-3f6d-4d20-97ee-56e3d41a5d8a
    resourceVersion: '5544000'
    uid: 3e0fe87f-0825-4567-b214-2412577590e2
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.350407Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: worker-2
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-2
      uid: 3ea902f1-67e7-493a-a828-d033a4115fd2
    resourceVersion: '5544000'
    uid: 55c9ad5f-6589-43c7-b113-fd42facd4613
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.879268Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: worker-3
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: worker-3
      uid: 00b35b05-a7a5-496f-8f2d-833db8553163
    resourceVersion: '5544000'
    uid: 8801a0b1-5e1f-4500-8c7a-d74b8c861f5a
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:59.742028Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '5544000'
    uid: 9670a571-86f7-4571-88e6-ae0b88bd01d9
  spec:
    acquireTime: '2026-08-15T12:00:00.116838Z'
    holderIdentity: control-1_e139b35b-a986-4e47-ba2f-279be8a71697
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:58.580183Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-02-27T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '5544000'
    uid: dbe2bb0d-98d5-4905-884a-0b14cb8fdbd5
  spec:
    acquireTime: '2026-08-15T12:00:00.137704Z'
    holderIdentity: control-1_99b3caef-7235-4a91-88e2-10608ecb3fe1
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.063807Z'
kind: List
metadata:
  resourceVersion: ''
