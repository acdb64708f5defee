package ownwrites

import (
	"testing"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAWriteBehindAMissingCreateOutlastsIt(t *testing.T) {
	idle := idleTable()
	missing := append(idle.awaitUpdate(testkit.WithVersion("a", "10", "gold")), idle.awaitUpdate(testkit.WithVersion("a", "11"))...)
	idle.put(testkit.WithVersion("a", "10", "gold"))
	idle.check("a", 10)
	if len(missing) != 2 || missing[0].state() != writeSeen || missing[1].state() == writeSeen {
		t.Fatal("only the create must have arrived")
	}
}

func TestAnOldObjectOutranksTheVersionOfItsCache(t *testing.T) {
	written := &Row{write: writeOf(testkit.WithVersion("a", "11"), false), isSelected: true}
	if written.isShownBy(healing.CacheView{Cached: testkit.WithVersion("a", "10"), Reached: 12}) {
		t.Error("the object is older than the write")
	}
	if !written.isShownBy(healing.CacheView{Cached: testkit.WithVersion("a", ""), Reached: 12}) {
		t.Error("without a version of the object, that of the cache decides")
	}
}

func TestAnEventBeforeTheResponseEndsTheWait(t *testing.T) {
	for removed, waits := range map[string]int{"a": 0, "another": 1} {
		idle := idleTable()
		idle.informer.NoteRemoval(testkit.WithVersion(removed, "11", "gold"))
		if missing := idle.await([]write{writeOf(testkit.WithVersion("a", "11", "gold"), true)}, nil); len(missing) != waits {
			t.Errorf("after the removal of %s, %d writes are missing", removed, len(missing))
		}
	}
}
