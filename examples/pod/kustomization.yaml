# Adds a Deployment and a Service to an example, with the name and the namespace of its ServiceAccount.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [deploy.yaml]
replacements:
  - source: { kind: ServiceAccount, fieldPath: metadata.namespace }
    targets:
      - select: { name: controller }
        fieldPaths: [metadata.namespace]
  - source: { kind: ServiceAccount, fieldPath: metadata.name }
    targets:
      - select: { kind: Deployment }
        fieldPaths:
          - metadata.name
          - spec.selector.matchLabels.app
          - spec.template.metadata.labels.app
          - spec.template.spec.serviceAccountName
      - select: { kind: Service }
        fieldPaths: [metadata.name, metadata.labels.app, spec.selector.app]
      - select: { name: controller-metrics-reader }
        fieldPaths: [metadata.name]
        options: { delimiter: "-", index: 0 }
