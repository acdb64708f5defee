# Has every key of a profile.
- { group: example.com, resource: backups, like: kopf, workload: backup-operator }
- { group: "*.cloud.example.com", resource: "*", like: crossplane, controller: provider-storage }
- group: example.com
  version: v1
  kind: Mirror
  resource: mirrors
  controller: mirror-operator
  program: operators
  acknowledges: [status.observedGeneration, "status.conditions[*].observedGeneration"]
  finalizers: example.com/*
  deletionTakes: 5m
  releasesByFinalizer: false
  schedule: { name: sync, every: spec.interval, last: status.lastSyncTime, unless: spec.manual, provesWatch: true }
  retryAt: status.retryAt
  paused: [spec.suspend, "metadata.annotations[example.com/paused]=true"]
  failing: status.conditions[type=Ready].status=False
  foreign: spec.class=other
  progress: status.bytes
  replicas: spec.replicas
  lease: shop/mirror-*
  queue: mirror
  tested: true
---
- group: example.com
  kind: Policy
  resource: policies
  controller: policy-operator
  handledSpec: metadata.annotations[example.com/handled].spec
  schedule: { name: renewal, due: status.renewAt }
- group: example.com
  resource: tickets
  controller: ticket-operator
  controllerFrom: spec.operator
  fieldSelector: metadata.namespace=shop
  reconciled: [status.phase!=New, "!spec.wanted"]
