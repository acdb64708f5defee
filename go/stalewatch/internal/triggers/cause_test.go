package stalewatch

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestTheCauseOfAnAdd(t *testing.T) {
	const resync = time.Minute
	const later = resync + time.Second
	for name, each := range map[string]struct {
		hasPriorities bool
		isLow         bool
		changedOwner  string
		adds          []moment
		expected      trigger
	}{
		"before the workers": {adds: []moment{1, resync}, expected: trigger{cause: causeFirstList, due: 1}},
		"in a resync":        {adds: []moment{resync}, expected: trigger{cause: causeResync, due: resync}},
		"after a resync":     {adds: []moment{resync, later, later + 1}, expected: trigger{due: later}},
		"own child":          {changedOwner: "owner", adds: []moment{resync}, expected: trigger{due: resync}},
		"normal priority":    {hasPriorities: true, adds: []moment{resync}, expected: trigger{due: resync}},
		"low priority": {
			hasPriorities: true, isLow: true, adds: []moment{resync},
			expected: trigger{cause: causeResync, due: resync},
		},
	} {
		c := newCauses("test")
		c.start(nil, each.hasPriorities)
		c.replays.endFirstList(c.firstList, time.Second)
		c.replays.noteResync(resync)
		c.replays.noteChange(&metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{{Name: each.changedOwner}}}, resync)
		for _, at := range each.adds {
			c.add(ownerRequest, each.isLow, at)
		}
		c.take(ownerRequest)
		if actual, _ := c.triggerOf(ownerRequest, nil, false, time.Hour); actual != each.expected {
			t.Errorf("%s: %+v", name, actual)
		}
		if c.done(ownerRequest); len(c.queued)+len(c.taken) > 0 {
			t.Errorf("%s: the request is kept", name)
		}
	}
}

func TestOnlyThePlainQueueKeepsASupersededTimer(t *testing.T) {
	for hasPriorities, expected := range map[bool]cause{false: causeRequeue, true: causeChange} {
		c, asked := newCauses("timers"), &intervals{controller: "timers"}
		c.start(nil, hasPriorities)
		first := asked.start("", time.Minute, timer{})
		_, remaining := c.triggerOf(ownerRequest, first, false, first.due-1)
		second := asked.start("", time.Hour, remaining)
		if actual, _ := c.triggerOf(ownerRequest, second, false, first.due); actual.cause != expected {
			t.Errorf("with priorities %v: %+v", hasPriorities, actual)
		}
	}
}

func TestCountingWorkAllocatesNothing(t *testing.T) {
	c, counters := newCauses("allocations"), newWorkCounters("allocations")
	c.start(nil, false)
	allocations := testing.AllocsPerRun(100, func() {
		c.add(ownerRequest, false, 1)
		c.take(ownerRequest)
		found, _ := c.triggerOf(ownerRequest, nil, false, 2)
		counters.record(found, 2, 3)
		c.done(ownerRequest)
	})
	if allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}
