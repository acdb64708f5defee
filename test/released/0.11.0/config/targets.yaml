# The checker replaces TARGET_PORT with the port of its own mock.
targets:
  - name: kcm
    url: http://127.0.0.1:TARGET_PORT/metrics
    token-file: config/token
    scope: all
target-interval: 1s
