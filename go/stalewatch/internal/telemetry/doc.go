// SPDX-License-Identifier: Apache-2.0

// Package telemetry declares and registers the metrics, and has what all spans and log lines share.
package telemetry
