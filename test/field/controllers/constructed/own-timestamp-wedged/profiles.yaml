- group: infra.example.com
  resource: cachenodes
  lease: cache/cache-operator.example.com
  schedule: { every: 10m, last: status.lastReconciledAt }
