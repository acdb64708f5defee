package gating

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

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

func init() {
	otel.SetTracerProvider(testkit.Spans)
}

func idleGate(name string) *Gate[string] {
	idle := New(name, Framework[string]{
		NameOf:        func(string) (types.NamespacedName, bool) { return types.NamespacedName{}, false },
		IsTerminal:    func(error) bool { return false },
		IsMeasureOnly: func() bool { return false },
	})
	idle.Causes.Start(nil, false)
	return idle
}

// The previous reconcile ends at second 1, and the next one starts at second 10.
func TestWaitsDoNotOverlap(t *testing.T) {
	const s = time.Second
	asked := func(due clock.Moment) *triggers.Requeue {
		return &triggers.Requeue{First: triggers.Timer{Interval: &triggers.IntervalSeries{Name: "Poll"}, Due: due}}
	}
	for expected, each := range map[string]struct {
		previous telemetry.Predecessor
		due      [triggers.CauseCount]clock.Moment
		requeue  *triggers.Requeue
	}{
		`["retry"] backoff 7s queue 2s`: {telemetry.Predecessor{Reason: telemetry.LinkRetry, EndedAt: s}, [triggers.CauseCount]clock.Moment{triggers.CauseRetry: 8 * s}, nil},
		` backoff 3s queue 6s`:          {telemetry.Predecessor{Reason: telemetry.LinkRetry, EndedAt: s}, [triggers.CauseCount]clock.Moment{4 * s, triggers.CauseRetry: 20 * s}, nil},
		`["requeue(Poll)"] queue 3s`:    {previous: telemetry.Predecessor{Reason: telemetry.LinkRequeue, EndedAt: s}, requeue: asked(7 * s)},
		`["requeue(Poll)"]`:             {previous: telemetry.Predecessor{Reason: telemetry.LinkRequeue, EndedAt: s}, requeue: asked(10*s - minWait + 1)},
		`["caught_up"] queue 1s`:        {telemetry.Predecessor{Reason: telemetry.LinkSkip, EndedAt: 9 * s}, [triggers.CauseCount]clock.Moment{s}, nil},
		``:                              {telemetry.Predecessor{Reason: telemetry.LinkSkip}, [triggers.CauseCount]clock.Moment{s}, nil},
	} {
		gate := idleGate("waits " + expected)
		gate.Causes.Add("owner", false, each.due[0])
		gate.Causes.AddRetry("owner", each.due[triggers.CauseRetry])
		gate.startSpan(context.Background(), "owner", &object{previous: &each.previous, requeue: each.requeue}, 10*s)
		found := testkit.SpansOf(gate.Name)
		actual := found[0].Value("stalewatch.triggers")
		for _, wait := range found[1:] {
			actual += fmt.Sprintf(" %s %v", wait.Value(string(telemetry.WaitReason)), wait.EndConfig.Timestamp().Sub(wait.StartConfig.Timestamp()))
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
	late.Causes.Add("owner", false, time.Second)
	_, span := late.startSpan(context.Background(), "owner", &object{previous: &telemetry.Predecessor{Reason: telemetry.LinkRetry}}, time.Minute)
	setTriggers(span, triggers.ConfirmedEvents{Texts: []string{"a"}, Omitted: 1})
	found := testkit.SpansOf("late")
	if len(found) != 3 || found[0].Value("stalewatch.triggered_by") == "" || found[0].Value("stalewatch.triggered_by_omitted") == "" {
		t.Fatalf("the trace is %+v", found)
	}
	for _, wait := range found[1:] {
		isMissing := func(key string) bool { return wait.Value(key) == "" }
		if wait.Value(string(telemetry.WaitReason)) != table.WaitReasons[wait.Name] || slices.ContainsFunc(table.Spans[wait.Name], isMissing) {
			t.Errorf("%s has %v", wait.Name, wait.Attributes)
		}
	}
}
