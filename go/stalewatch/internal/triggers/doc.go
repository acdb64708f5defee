// SPDX-License-Identifier: Apache-2.0

// Package triggers works out why a reconcile runs: a change, the first list, a resync, a retry or a requeue. It also
// counts the work for each cause, and finds write loops. Start at cause.go.
package triggers
