package stalewatch

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const (
	outcomeChanged       = "changed"
	outcomeUnchanged     = "unchanged"
	outcomeSkipped       = "skipped"
	outcomeError         = "error"
	outcomeTerminalError = "terminal_error"
)

func outcomeOf(err error, hasWritten bool) string {
	switch {
	case err != nil && errors.Is(err, reconcile.TerminalError(nil)):
		return outcomeTerminalError
	case err != nil:
		return outcomeError
	case hasWritten:
		return outcomeChanged
	default:
		return outcomeUnchanged
	}
}

type outcomeCounters map[string]prometheus.Counter

func newOutcomeCounters(controller string) outcomeCounters {
	counters := outcomeCounters{}
	for _, outcome := range []string{outcomeChanged, outcomeUnchanged, outcomeSkipped, outcomeError, outcomeTerminalError} {
		counters[outcome] = reconciles.WithLabelValues(controller, outcome)
	}
	return counters
}

func (c outcomeCounters) record(span trace.Span, outcome string, err error) {
	c[outcome].Inc()
	setOutcome(span, outcome, err)
}
