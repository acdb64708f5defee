//go:build tools

// Package tools pins the components that test/real and test/long start. None of them is part of stalewatch.
package tools

import _ "go.etcd.io/etcd/server/v3"
