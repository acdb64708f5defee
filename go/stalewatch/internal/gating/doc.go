// SPDX-License-Identifier: Apache-2.0

// Package gating keeps a request from a controller's workers while a cache lacks what its last reconcile has written
// (queue.go and hold.go). It also measures and traces each reconcile (gate.go).
package gating
