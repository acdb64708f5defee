mode: sidecar
image: { tag: test }
serviceAccount: { existing: controller }
config:
  target: [controller=http://127.0.0.1:8080/metrics]
monitoring: { enabled: true }
