package stalewatch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"go.opentelemetry.io/otel"
	"k8s.io/apimachinery/pkg/types"
)

func init() {
	otel.SetTracerProvider(spans)
}

func idleGate(name string) *gate[string] {
	idle := newGate(name, framework[string]{
		nameOf:        func(string) (types.NamespacedName, bool) { return types.NamespacedName{}, false },
		isTerminal:    func(error) bool { return false },
		isMeasureOnly: func() bool { return false },
	})
	idle.causes.start(nil, false)
	return idle
}

// The previous reconcile ends at second 1, and the next one starts at second 10.
func TestWaitsDoNotOverlap(t *testing.T) {
	const s = time.Second
	asked := func(due moment) *requeue {
		return &requeue{first: timer{interval: &intervalSeries{name: "Poll"}, due: due}}
	}
	for expected, each := range map[string]struct {
		previous predecessor
		due      [causeCount]moment
		requeue  *requeue
	}{
		`["retry"] backoff 7s queue 2s`: {predecessor{reason: linkRetry, endedAt: s}, [causeCount]moment{causeRetry: 8 * s}, nil},
		` backoff 3s queue 6s`:          {predecessor{reason: linkRetry, endedAt: s}, [causeCount]moment{4 * s, causeRetry: 20 * s}, nil},
		`["requeue(Poll)"] queue 3s`:    {previous: predecessor{reason: linkRequeue, endedAt: s}, requeue: asked(7 * s)},
		`["requeue(Poll)"]`:             {previous: predecessor{reason: linkRequeue, endedAt: s}, requeue: asked(10*s - minWait + 1)},
		`["caught_up"] queue 1s`:        {predecessor{reason: linkSkip, endedAt: 9 * s}, [causeCount]moment{s}, nil},
		``:                              {predecessor{reason: linkSkip}, [causeCount]moment{s}, nil},
	} {
		gate := idleGate("waits " + expected)
		gate.causes.add("owner", false, each.due[0])
		gate.causes.addRetry("owner", each.due[causeRetry])
		gate.startSpan(context.Background(), "owner", &object{previous: &each.previous, requeue: each.requeue}, 10*s)
		found := spansOf(gate.name)
		actual := found[0].value("stalewatch.triggers")
		for _, wait := range found[1:] {
			actual += fmt.Sprintf(" %s %v", wait.value(string(waitReason)), wait.endConfig.Timestamp().Sub(wait.startConfig.Timestamp()))
		}
		if actual != expected {
			t.Errorf("%q, expected %q", actual, expected)
		}
	}
}

func TestWaitsAndTriggersHaveTheSharedNames(t *testing.T) {
	var table struct {
		Spans       map[string][]string
		WaitReasons map[string]string
		MinWaitMs   int64
	}
	text, err := os.ReadFile("../../testdata/span-names.json")
	if err = errors.Join(err, json.Unmarshal(text, &table)); err != nil || table.MinWaitMs != minWait.Milliseconds() {
		t.Fatal("the table is unreadable, or has another limit:", err)
	}
	late := idleGate("late")
	late.causes.add("owner", false, time.Second)
	_, span := late.startSpan(context.Background(), "owner", &object{previous: &predecessor{reason: linkRetry}}, time.Minute)
	setTriggers(span, confirmedEvents{texts: []string{"a"}, omitted: 1})
	found := spansOf("late")
	if len(found) != 3 || found[0].value("stalewatch.triggered_by") == "" || found[0].value("stalewatch.triggered_by_omitted") == "" {
		t.Fatalf("the trace is %+v", found)
	}
	for _, wait := range found[1:] {
		isMissing := func(key string) bool { return wait.value(key) == "" }
		if wait.value(string(waitReason)) != table.WaitReasons[wait.name] || slices.ContainsFunc(table.Spans[wait.name], isMissing) {
			t.Errorf("%s has %v", wait.name, wait.attributes)
		}
	}
}
