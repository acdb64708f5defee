resources: [crd.yaml, rbac.yaml]
components: [../pod]
images:
  - { name: controller, newName: registry.example/cronjob-example, newTag: v1 }
