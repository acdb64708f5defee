package ownwrites

import (
	"testing"
	"time"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestACacheIsStaleUntilItHasTheWrite(t *testing.T) {
	idle := idleTable()
	missing := idle.awaitUpdate(testkit.WithVersion("a", "10", "gold"))[0]
	at := missing.since.Add
	idle.expectState(t, at(cachestate.LagBudget), cachestate.StateOK)
	idle.expectState(t, at(cachestate.LagBudget+time.Second), cachestate.StateLagging)
	idle.expectState(t, at(cachestate.StalledAfter-time.Second), cachestate.StateLagging)
	idle.expectState(t, at(cachestate.StalledAfter), cachestate.StateStalled)
	idle.endWaits("a", 0, at(defaultMaxWait))
	if !missing.hasTimedOut {
		t.Fatal("the wait has not ended")
	}
	idle.endWaits("a", 0, at(time.Hour))
	idle.expectState(t, at(time.Hour), cachestate.StateStalled)
	if lag := idle.Lag(at(time.Hour)); lag.Missing != time.Hour || lag.Late != time.Hour {
		t.Errorf("the lag is %+v", lag)
	}
	*testkit.PointerAt[time.Time](idle.informer, "movedAt") = at(time.Hour)
	idle.expectState(t, at(time.Hour), cachestate.StateLagging)
	idle.put(testkit.WithVersion("a", "10", "gold"))
	idle.endWaits("a", 10, at(time.Hour))
	idle.expectState(t, at(time.Hour), cachestate.StateOK)
}

func TestAWriteThatCannotComeMakesNoCacheStale(t *testing.T) {
	for name, each := range map[string]struct {
		then     func(*table)
		expected string
	}{
		"nothing happens":       {func(*table) {}, cachestate.StateStalled},
		"its type is gone":      {func(idle *table) { idle.informer.IsUnserved.Store(true) }, cachestate.StateOK},
		"a later write is sent": {func(idle *table) { idle.awaitUpdate(testkit.WithVersion("b", "5", "gold")) }, cachestate.StateStalled},
		"a later write arrives": {func(idle *table) {
			idle.awaitUpdate(testkit.WithVersion("b", "5", "gold"))
			idle.put(testkit.WithVersion("b", "5", "gold"))
			idle.check("b", 5)
		}, cachestate.StateOK},
		"a later write changes nothing": {func(idle *table) {
			idle.put(testkit.WithVersion("b", "5", "gold"))
			idle.await([]write{writeOf(testkit.WithVersion("b", "5", "gold"), false)}, idle.informer.Get("b"))
		}, cachestate.StateStalled},
	} {
		t.Run(name, func(t *testing.T) {
			idle := idleTable()
			missing := idle.awaitUpdate(testkit.WithVersion("a", "90000", "gold"))[0]
			missing.since = missing.since.Add(-time.Hour)
			*testkit.PointerAt[time.Time](idle.informer, "movedAt") = missing.since
			idle.check("a", 0)
			each.then(idle)
			idle.check("a", 0)
			idle.expectState(t, time.Now(), each.expected)
		})
	}
}

func TestAWriteInDoubtMakesNoCacheStale(t *testing.T) {
	idle := idleTable()
	later := idle.await(unknownWrite(apiserver.Target{Name: "a"}), nil)[0].since.Add(time.Hour)
	idle.expectState(t, later, cachestate.StateOK)
	idle.endWaits("a", 0, later)
	idle.expectState(t, later, cachestate.StateOK)
}

func TestARelistEndsTheWaitOnlyForEarlierWrites(t *testing.T) {
	for after, expected := range map[time.Duration]writeState{time.Second: writeSeen, -time.Second: writeAnswered} {
		idle := idleTable()
		missing := idle.awaitUpdate(testkit.WithVersion("a", "95", "gold"))[0]
		idle.noteRelisted(missing.since.Add(after), 50)
		if idle.CheckAll(50); missing.state() != expected {
			t.Errorf("with a list %v after the write, its state is %d", after, missing.state())
		}
	}
}
