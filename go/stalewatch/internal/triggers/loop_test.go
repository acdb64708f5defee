package triggers

import (
	"strconv"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestACounterIsALoopAfterMinutesOfFastStepsOrAnHourOfSlowOnes(t *testing.T) {
	registry := prometheus.NewRegistry()
	telemetry.Register(registry, logr.Discard())
	for gap, expected := range map[time.Duration]int{100 * time.Millisecond: 0, time.Second: 1, 5 * time.Second: 0, 10 * time.Second: 1} {
		loops := &newCauses("counter").Loops
		logged := 0
		for step := range 400 {
			loops.enqueued(ownerRequest, testkit.ConfigMap(strconv.Itoa(step)))
			if _, isNew := loops.step(ownerRequest, time.Duration(step)*gap); isNew {
				logged++
			}
		}
		if logged != expected {
			t.Errorf("a step every %v is logged %d times", gap, logged)
		}
		loops.End(ownerRequest)
		if looping := testkit.SumIn(t, registry, "stalewatch_write_loop_objects", "counter"); looping != 0 {
			t.Errorf("%v objects still count", looping)
		}
	}
}

func TestOnlyTheCurrentTimeIsIgnored(t *testing.T) {
	now := time.Now()
	for name, each := range map[string]struct {
		valueAt func(step int) string
		isLoop  bool
	}{
		"time":         {func(step int) string { return now.Add(time.Duration(step)).Format(time.RFC3339Nano) }, true},
		"milliseconds": {func(step int) string { return strconv.FormatInt(now.UnixMilli()+int64(step), 10) }, true},
		"bytes":        {func(step int) string { return strconv.FormatInt(int64(step+1)<<30, 10) }, false},
		"cursor":       {func(step int) string { return now.AddDate(-1, 0, step).Format(time.RFC3339) }, false},
	} {
		loops := &newCauses("values").Loops
		isLoop := false
		for step := range 20 {
			object := testkit.ConfigMap("same")
			object.ResourceVersion = strconv.Itoa(step)
			object.Data = map[string]string{"value": each.valueAt(step)}
			loops.enqueued(ownerRequest, object)
			_, isNew := loops.step(ownerRequest, time.Duration(step)*time.Second)
			isLoop = isLoop || isNew
		}
		if isLoop != each.isLoop {
			t.Errorf("%s: is a loop: %v", name, isLoop)
		}
	}
}

func TestAnInterruptedStreakRemembersFewStates(t *testing.T) {
	loops := &newCauses("endless").Loops
	for step := range 1000 {
		loops.Interrupt(ownerRequest)
		loops.enqueued(ownerRequest, testkit.ConfigMap(strconv.Itoa(step)))
		loops.step(ownerRequest, time.Duration(step)*time.Second)
	}
	if states := len(loops.streaks[ownerRequest].states); states > maxSteps {
		t.Errorf("it remembers %d states", states)
	}
}

func TestShortStreaksDoNotAddUpToALoop(t *testing.T) {
	loops := &newCauses("short").Loops
	for step := range 300 {
		if step%3 == 0 {
			loops.Interrupt(ownerRequest)
		}
		loops.enqueued(ownerRequest, testkit.ConfigMap("same"))
		if _, isNew := loops.step(ownerRequest, time.Duration(step)*time.Minute); isNew {
			t.Fatalf("step %d is a loop", step)
		}
	}
}
