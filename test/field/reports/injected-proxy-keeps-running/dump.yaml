apiVersion: v1
items:
- apiVersion: batch/v1
  kind: Job
  metadata:
    creationTimestamp: '2026-09-15T10:24:00Z'
    generation: 1
    labels:
      azure.workload.identity/use: 'true'
      batch.kubernetes.io/controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
      batch.kubernetes.io/job-name: job-onetime
      controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
      job-name: job-onetime
    name: job-onetime
    namespace: billing
    resourceVersion: '39994240'
    uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
  spec:
    backoffLimit: 6
    completionMode: NonIndexed
    completions: 1
    manualSelector: false
    parallelism: 1
    podReplacementPolicy: TerminatingOrFailed
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
    suspend: false
    template:
      metadata:
        annotations:
          azure.workload.identity/inject-proxy-sidecar: 'true'
        labels:
          azure.workload.identity/use: 'true'
          batch.kubernetes.io/controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
          batch.kubernetes.io/job-name: job-onetime
          controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
          job-name: job-onetime
      spec:
        containers:
        - command:
          - dotnet
          - Sync.dll
          env:
          - name: SQL_SERVER
            value: sql.example.com
          image: registry.example.com/sql-sync:3.2
          imagePullPolicy: IfNotPresent
          name: job
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Never
        schedulerName: default-scheduler
        securityContext: {}
        serviceAccount: workload-identity
        serviceAccountName: workload-identity
        terminationGracePeriodSeconds: 30
  status:
    active: 1
    ready: 0
    startTime: '2026-09-15T10:24:00Z'
    terminating: 0
    uncountedTerminatedPods: {}
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      azure.workload.identity/inject-proxy-sidecar: 'true'
    creationTimestamp: '2026-09-15T10:24:00Z'
    finalizers:
    - batch.kubernetes.io/job-tracking
    generateName: job-onetime-
    labels:
      azure.workload.identity/use: 'true'
      batch.kubernetes.io/controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
      batch.kubernetes.io/job-name: job-onetime
      controller-uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
      job-name: job-onetime
    name: job-onetime-q44hd
    namespace: billing
    ownerReferences:
    - apiVersion: batch/v1
      blockOwnerDeletion: true
      controller: true
      kind: Job
      name: job-onetime
      uid: 93829b43-922f-415a-a1e3-db63ef7ddc76
    resourceVersion: '39994240'
    uid: 6712303a-0f84-4fef-9931-e9eea56c0941
  spec:
    containers:
    - command:
      - dotnet
      - Sync.dll
      env:
      - name: SQL_SERVER
        value: sql.example.com
      image: registry.example.com/sql-sync:3.2
      imagePullPolicy: IfNotPresent
      name: job
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-mp6cw
        readOnly: true
    - args:
      - --proxy-port=8000
      image: mcr.microsoft.com/oss/azure/workload-identity/proxy:v0.15.0
      imagePullPolicy: IfNotPresent
      name: azwi-proxy
      ports:
      - containerPort: 8000
        protocol: TCP
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-mp6cw
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    initContainers:
    - env:
      - name: PROXY_PORT
        value: '8000'
      image: mcr.microsoft.com/oss/azure/workload-identity/proxy-init:v0.15.0
      imagePullPolicy: IfNotPresent
      name: azwi-proxy-init
      resources: {}
      securityContext:
        capabilities:
          add:
          - NET_ADMIN
          drop:
          - ALL
        privileged: true
        runAsUser: 0
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-mp6cw
        readOnly: true
    nodeName: worker-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Never
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: workload-identity
    serviceAccountName: workload-identity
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
    - name: kube-api-access-mp6cw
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
      lastTransitionTime: '2026-09-15T10:24:02Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:24:00Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:25:10Z'
      message: 'containers with unready status: [job]'
      reason: ContainersNotReady
      status: 'False'
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:25:10Z'
      message: 'containers with unready status: [job]'
      reason: ContainersNotReady
      status: 'False'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-09-15T10:24:00Z'
      status: 'True'
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://3ff350bf766ecb15474ebc192ef912766c006f6123e2fcb472d8567d894a05e4
      image: registry.example.com/sql-sync:3.2
      imageID: registry.example.com/sql-sync@sha256:9d7556521e10be17698e581ec2dd6f4ab975f78443d5e38ed0da8120b5347ad4
      lastState: {}
      name: job
      ready: false
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://3ff350bf766ecb15474ebc192ef912766c006f6123e2fcb472d8567d894a05e4
          exitCode: 0
          finishedAt: '2026-09-15T10:25:10Z'
          reason: Completed
          startedAt: '2026-09-15T10:24:05Z'
    - containerID: containerd://8ce21ea3db20a56edc815fe7ceda8bbb71710434134c6c92ec5b227cdfde4fbf
      image: mcr.microsoft.com/oss/azure/workload-identity/proxy:v0.15.0
      imageID: mcr.microsoft.com/oss/azure/workload-identity/proxy@sha256:c775d1f03adb7141800130200349c6491b6c23cf547abc15bc750c852f41e2d1
      lastState: {}
      name: azwi-proxy
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-09-15T10:24:06Z'
    hostIP: 10.0.0.12
    initContainerStatuses:
    - containerID: containerd://30b187ef310c0c003fa7f1041bf90e27dc96925eccf3a17156dc8907ba6c34ab
      image: mcr.microsoft.com/oss/azure/workload-identity/proxy-init:v0.15.0
      imageID: mcr.microsoft.com/oss/azure/workload-identity/proxy-init@sha256:872be9de09ca47abbee0c695bc6dbb8c0e9032d1043a83be7eeffd533a7650a4
      lastState: {}
      name: azwi-proxy-init
      ready: true
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://30b187ef310c0c003fa7f1041bf90e27dc96925eccf3a17156dc8907ba6c34ab
          exitCode: 0
          finishedAt: '2026-09-15T10:24:03Z'
          reason: Completed
          startedAt: '2026-09-15T10:24:02Z'
    phase: Running
    podIP: 10.244.1.27
    podIPs:
    - ip: 10.244.1.27
    qosClass: BestEffort
    startTime: '2026-09-15T10:24:00Z'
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
      uid: f512c4c3-b253-4218-ac4a-37ea490617f2
    resourceVersion: '29632000'
    uid: 747b6dba-c8fe-4ccd-88b8-d9c6ed3049cf
  spec:
    holderIdentity: worker-1
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:56.278085Z'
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
      uid: 309d258c-27a0-43d7-bc96-7f79b7e99aca
    resourceVersion: '29632000'
    uid: a97065e1-8e46-4534-888a-618efed4057d
  spec:
    holderIdentity: worker-2
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:57.765990Z'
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
      uid: bf7b539b-0f9a-4a4b-8acd-4e10bc594585
    resourceVersion: '29632000'
    uid: 944528c0-0ef8-42d6-b7fd-564637bb3eec
  spec:
    holderIdentity: worker-3
    leaseDurationSeconds: 40
    renewTime: '2026-09-15T11:59:53.311120Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-controller-manager
    namespace: kube-system
    resourceVersion: '29632000'
    uid: 66aa9385-dd59-4a71-b6b8-24817b3a4e3e
  spec:
    acquireTime: '2026-08-26T12:00:00.946279Z'
    holderIdentity: control-1_8a63f881-ffd0-49d5-a6f2-f7b80cf35b58
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.509231Z'
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: '2026-05-18T12:00:00Z'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: '29632000'
    uid: fc3d3348-008d-4127-a104-61e32a25a888
  spec:
    acquireTime: '2026-08-26T12:00:00.409386Z'
    holderIdentity: control-1_17e011b7-f810-4383-83c7-2ba8d605e770
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: '2026-09-15T11:59:59.061483Z'
kind: List
metadata:
  resourceVersion: ''
