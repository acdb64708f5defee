package stalewatch

import (
	"testing"
	"time"
)

func TestACacheIsStaleUntilItHasTheWrite(t *testing.T) {
	idle := idleTable()
	missing := idle.awaitUpdate(withVersion("a", "10", "gold"))[0]
	at := missing.since.Add
	idle.expectState(t, at(lagBudget), stateOK)
	idle.expectState(t, at(lagBudget+time.Second), stateLagging)
	idle.expectState(t, at(stalledAfter-time.Second), stateLagging)
	idle.expectState(t, at(stalledAfter), stateStalled)
	idle.endWaits("a", 0, at(defaultMaxWait))
	if !missing.hasTimedOut {
		t.Fatal("the wait has not ended")
	}
	idle.endWaits("a", 0, at(time.Hour))
	idle.expectState(t, at(time.Hour), stateStalled)
	if lag := idle.lag(at(time.Hour)); lag.missing != time.Hour || lag.late != time.Hour {
		t.Errorf("the lag is %+v", lag)
	}
	*pointerAt[time.Time](idle.informer, "movedAt") = at(time.Hour)
	idle.expectState(t, at(time.Hour), stateLagging)
	idle.put(withVersion("a", "10", "gold"))
	idle.endWaits("a", 10, at(time.Hour))
	idle.expectState(t, at(time.Hour), stateOK)
}

func TestAWriteThatCannotComeMakesNoCacheStale(t *testing.T) {
	for name, each := range map[string]struct {
		then     func(*table)
		expected string
	}{
		"nothing happens":       {func(*table) {}, stateStalled},
		"its type is gone":      {func(idle *table) { idle.informer.isUnserved.Store(true) }, stateOK},
		"a later write is sent": {func(idle *table) { idle.awaitUpdate(withVersion("b", "5", "gold")) }, stateStalled},
		"a later write arrives": {func(idle *table) {
			idle.awaitUpdate(withVersion("b", "5", "gold"))
			idle.put(withVersion("b", "5", "gold"))
			idle.check("b", 5)
		}, stateOK},
		"a later write changes nothing": {func(idle *table) {
			idle.put(withVersion("b", "5", "gold"))
			idle.await([]write{writeOf(withVersion("b", "5", "gold"), false)}, idle.informer.get("b"))
		}, stateStalled},
	} {
		t.Run(name, func(t *testing.T) {
			idle := idleTable()
			missing := idle.awaitUpdate(withVersion("a", "90000", "gold"))[0]
			missing.since = missing.since.Add(-time.Hour)
			*pointerAt[time.Time](idle.informer, "movedAt") = missing.since
			idle.check("a", 0)
			each.then(idle)
			idle.check("a", 0)
			idle.expectState(t, time.Now(), each.expected)
		})
	}
}

func TestAWriteInDoubtMakesNoCacheStale(t *testing.T) {
	idle := idleTable()
	later := idle.await(unknownWrite(target{name: "a"}), nil)[0].since.Add(time.Hour)
	idle.expectState(t, later, stateOK)
	idle.endWaits("a", 0, later)
	idle.expectState(t, later, stateOK)
}

func TestARelistEndsTheWaitOnlyForEarlierWrites(t *testing.T) {
	for after, expected := range map[time.Duration]writeState{time.Second: writeSeen, -time.Second: writeAnswered} {
		idle := idleTable()
		missing := idle.awaitUpdate(withVersion("a", "95", "gold"))[0]
		idle.noteRelisted(missing.since.Add(after), 50)
		if idle.checkAll(50); missing.state() != expected {
			t.Errorf("with a list %v after the write, its state is %d", after, missing.state())
		}
	}
}
