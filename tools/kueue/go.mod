module stalewatch.dev/tools/kueue

go 1.27.0

require sigs.k8s.io/kueue v0.17.0
