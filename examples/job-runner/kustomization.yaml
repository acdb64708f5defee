resources: [crd.yaml, rbac.yaml]
components: [../pod]
images:
  - { name: controller, newName: registry.example/job-runner, newTag: v1 }
