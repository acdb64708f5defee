package triggers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/clock"
)

func TestTheCauseOfAnAdd(t *testing.T) {
	const resync = time.Minute
	const later = resync + time.Second
	for name, each := range map[string]struct {
		hasPriorities bool
		isLow         bool
		changedOwner  string
		adds          []clock.Moment
		expected      Trigger
	}{
		"before the workers": {adds: []clock.Moment{1, resync}, expected: Trigger{cause: causeFirstList, due: 1}},
		"in a resync":        {adds: []clock.Moment{resync}, expected: Trigger{cause: causeResync, due: resync}},
		"after a resync":     {adds: []clock.Moment{resync, later, later + 1}, expected: Trigger{due: later}},
		"own child":          {changedOwner: "owner", adds: []clock.Moment{resync}, expected: Trigger{due: resync}},
		"normal priority":    {hasPriorities: true, adds: []clock.Moment{resync}, expected: Trigger{due: resync}},
		"low priority": {
			hasPriorities: true, isLow: true, adds: []clock.Moment{resync},
			expected: Trigger{cause: causeResync, due: resync},
		},
	} {
		c := newCauses("test")
		c.Start(nil, each.hasPriorities)
		c.replays.endFirstList(c.firstList, time.Second)
		c.replays.NoteResync(resync)
		c.replays.NoteChange(&metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{{Name: each.changedOwner}}}, resync)
		for _, at := range each.adds {
			c.Add(ownerRequest, each.isLow, at)
		}
		c.Take(ownerRequest)
		if actual, _ := c.TriggerOf(ownerRequest, nil, false, time.Hour); actual != each.expected {
			t.Errorf("%s: %+v", name, actual)
		}
		if c.Done(ownerRequest); len(c.queued)+len(c.taken) > 0 {
			t.Errorf("%s: the request is kept", name)
		}
	}
}

func TestOnlyThePlainQueueKeepsASupersededTimer(t *testing.T) {
	for hasPriorities, expected := range map[bool]Cause{false: CauseRequeue, true: causeChange} {
		c, asked := newCauses("timers"), &Intervals{Controller: "timers"}
		c.Start(nil, hasPriorities)
		first := asked.Start("", time.Minute, Timer{})
		_, remaining := c.TriggerOf(ownerRequest, first, false, first.Due-1)
		second := asked.Start("", time.Hour, remaining)
		if actual, _ := c.TriggerOf(ownerRequest, second, false, first.Due); actual.cause != expected {
			t.Errorf("with priorities %v: %+v", hasPriorities, actual)
		}
	}
}

func TestCountingWorkAllocatesNothing(t *testing.T) {
	c, counters := newCauses("allocations"), NewWorkCounters("allocations")
	c.Start(nil, false)
	allocations := testing.AllocsPerRun(100, func() {
		c.Add(ownerRequest, false, 1)
		c.Take(ownerRequest)
		found, _ := c.TriggerOf(ownerRequest, nil, false, 2)
		counters.Record(found, 2, 3)
		c.Done(ownerRequest)
	})
	if allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}
