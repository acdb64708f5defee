resources: [crd.yaml, rbac.yaml]
components: [../pod]
images:
  - { name: controller, newName: registry.example/report-example, newTag: v1 }
patches:
  - target: { kind: Deployment }
    patch: |
      - { op: replace, path: /spec/template/spec/containers/0/command/1, value: with-stalewatch.ts }
      # Its only port serves the metrics, over HTTP and without a token.
      - { op: replace, path: /spec/template/spec/containers/0/ports, value: [{ name: metrics, containerPort: 8080 }] }
      - { op: replace, path: /spec/template/spec/containers/0/readinessProbe, value: { tcpSocket: { port: metrics } } }
      - { op: remove, path: /spec/template/spec/containers/0/livenessProbe }
