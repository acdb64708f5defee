// SPDX-License-Identifier: Apache-2.0

package telemetry

import (
	"context"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
)

// LoggerFrom falls back to klog, because a client-go program rarely puts a logger into its contexts.
func LoggerFrom(ctx context.Context) logr.Logger {
	if logger, err := logr.FromContext(ctx); err == nil {
		return logger
	}
	return klog.Background()
}
