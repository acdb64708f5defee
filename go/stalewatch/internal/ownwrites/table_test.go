package stalewatch

import "testing"

func TestAWriteBehindAMissingCreateOutlastsIt(t *testing.T) {
	idle := idleTable()
	missing := append(idle.awaitUpdate(withVersion("a", "10", "gold")), idle.awaitUpdate(withVersion("a", "11"))...)
	idle.put(withVersion("a", "10", "gold"))
	idle.check("a", 10)
	if len(missing) != 2 || missing[0].state() != writeSeen || missing[1].state() == writeSeen {
		t.Fatal("only the create must have arrived")
	}
}

func TestAnOldObjectOutranksTheVersionOfItsCache(t *testing.T) {
	written := &ownWrite{write: writeOf(withVersion("a", "11"), false), isSelected: true}
	if written.isShownBy(cacheView{cached: withVersion("a", "10"), reached: 12}) {
		t.Error("the object is older than the write")
	}
	if !written.isShownBy(cacheView{cached: withVersion("a", ""), reached: 12}) {
		t.Error("without a version of the object, that of the cache decides")
	}
}

func TestAnEventBeforeTheResponseEndsTheWait(t *testing.T) {
	for removed, waits := range map[string]int{"a": 0, "another": 1} {
		idle := idleTable()
		idle.informer.noteRemoval(withVersion(removed, "11", "gold"))
		if missing := idle.await([]write{writeOf(withVersion("a", "11", "gold"), true)}, nil); len(missing) != waits {
			t.Errorf("after the removal of %s, %d writes are missing", removed, len(missing))
		}
	}
}
