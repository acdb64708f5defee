package ownwrites

import (
	"fmt"
	"testing"
	"time"
)

func TestListsAreMergedAndPaced(t *testing.T) {
	for _, each := range []struct{ cached, written, inBatch int }{{0, 1, 1}, {10, 2, 2}, {100, 2, 1}, {5000, 10, 1}, {5000, 11, 11}} {
		idle := overlaidTable()
		idle.informer.Objects.Store(int64(each.cached))
		idle.writes["other/a"] = []*Row{{write: write{key: "other/a"}, lookup: lookup{readsBack: true}}}
		for index := range each.written {
			row := &Row{write: write{key: fmt.Sprint("shop/", index)}, lookup: lookup{readsBack: true}}
			idle.writes[row.key], idle.lookups.due = []*Row{row}, []*Row{row}
		}
		if next := idle.nextBatch(); len(next.rows) != each.inBatch || next.scope.Fields.Empty() != (each.inBatch > 1) || next.scope.Namespace != "shop" {
			t.Errorf("%+v: a list of %+v is for %d writes", each, next.scope, len(next.rows))
		}
	}
	idle, now := idleTable(), time.Now()
	for range lookupBurst - 1 {
		idle.payForList(0)
	}
	if idle.lookups.pause(time.Now()) > 0 {
		t.Error("a burst has to wait")
	}
	if idle.payForList(5000); idle.lookups.pause(now) < 5*time.Second {
		t.Error("a large list costs no more than a small one")
	}
}
