mode: namespace
image: { tag: test }
monitoring: { enabled: true }
prometheus: { namespace: monitoring }
