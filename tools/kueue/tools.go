//go:build tools

// Package tools pins Kueue, which test/long starts. It does not compile with the Kubernetes of tools/real-components.
package tools

import _ "sigs.k8s.io/kueue/cmd/kueue"
