//go:build tools

// Package tools pins the operators that test/long runs as pods.
package tools

import (
	_ "github.com/bitnami/sealed-secrets/cmd/controller"
	_ "sigs.k8s.io/cluster-api/core"
)
