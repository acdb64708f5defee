resources: [rbac.yaml]
components: [../pod]
images:
  - { name: controller, newName: registry.example/runner, newTag: v1 }
patches:
  - target: { kind: Deployment }
    patch: |
      - { op: replace, path: /spec/template/spec/containers/0/command/1, value: controller.mts }
