// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

func init() {
	telemetry.AddCollector(collectWaits, telemetry.LongestWait)
}

type waitKey struct {
	controller string
	resource   schema.GroupResource
}

// longestWaits maps a waitKey to the waiter that is the last running gate with that name.
var longestWaits sync.Map

type waiter interface {
	longestWait(schema.GroupResource) time.Duration
}

// createWaitSeries is for the first write of a type. A histogram for each type that is only read would be a waste.
func createWaitSeries(controller string, resource schema.GroupResource, gate waiter) {
	telemetry.WaitSeconds.WithLabelValues(controller, resource.Group, resource.Resource)
	longestWaits.Store(waitKey{controller, resource}, gate)
}

func collectWaits(out chan<- prometheus.Metric) {
	for key, gate := range longestWaits.Range {
		of := key.(waitKey)
		seconds := gate.(waiter).longestWait(of.resource).Seconds()
		out <- telemetry.GaugeValue(telemetry.LongestWait, seconds, of.controller, of.resource.Group, of.resource.Resource)
	}
}
