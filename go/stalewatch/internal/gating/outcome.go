// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"errors"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"

	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// The values of the label "result" of stalewatch_reconciles_total.
const (
	outcomeChanged       = "changed"
	outcomeUnchanged     = "unchanged"
	outcomeSkipped       = "skipped"
	outcomeError         = "error"
	outcomeTerminalError = "terminal_error"
)

func outcomeOf(err error, isTerminal, hasChanged bool) string {
	switch {
	case isTerminal:
		return outcomeTerminalError
	case err != nil:
		return outcomeError
	case hasChanged:
		return outcomeChanged
	default:
		return outcomeUnchanged
	}
}

// maxPassingConflicts is the number of errors of an object in a row, after which a conflict is an error like any other.
const maxPassingConflicts = 5

func isPassingConflict(err error, earlierErrors int) bool {
	return earlierErrors < maxPassingConflicts && hasConflict(err)
}

// hasConflict also looks into an Aggregate, which patch helpers return, and which errors.As does not unwrap.
func hasConflict(err error) bool {
	var aggregate utilerrors.Aggregate
	return apierrors.IsConflict(err) || errors.As(err, &aggregate) && slices.ContainsFunc(aggregate.Errors(), hasConflict)
}

type outcomeCounters map[string]prometheus.Counter

func newOutcomeCounters(controller string) outcomeCounters {
	counters := outcomeCounters{}
	outcomes := []string{outcomeChanged, outcomeUnchanged, outcomeSkipped, outcomeError, outcomeTerminalError}
	for _, outcome := range outcomes {
		counters[outcome] = telemetry.Reconciles.WithLabelValues(controller, outcome)
	}
	return counters
}

func (c outcomeCounters) record(span trace.Span, outcome string, err error) {
	c[outcome].Inc()
	setOutcome(span, outcome, err)
}
