package healing

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

func TestACheckProvesNothingIfTheCacheMovesMeanwhile(t *testing.T) {
	idle := idleInformer()
	now := time.Now()
	before := idle.Progress.current()
	idle.Progress.NoteEvent(watch.Added, "11", now)
	idle.Progress.noteCheck(before, true, true, now)
	requireReason(t, idle, now.Add(time.Hour), "")
}

func TestACacheThatOnlyListsFeedStaysStalled(t *testing.T) {
	allowRelists(t, 2)
	for watchAge, expected := range map[time.Duration]string{time.Minute: cachestate.ReasonSilent, time.Hour: ""} {
		idle := idleInformer()
		idle.Progress.noteCheck(position{}, false, true, time.Now())
		now := time.Now().Add(cachestate.StalledAfter)
		idle.Progress.claimRelist(idle.Evidence(now), watchAge, now)
		idle.Progress.EndList("20", now)
		idle.Progress.NoteEvent(watch.Bookmark, "20", now)
		requireReason(t, idle, now, expected)
		requireReason(t, idle, now.Add(silenceHolds), "")
		idle.Progress.NoteEvent(watch.Bookmark, "21", now)
		requireReason(t, idle, now, "")
	}
}

func TestRelistsNeedProofAndAreBounded(t *testing.T) {
	allowRelists(t, 2)
	at := time.Now().Add
	first := &progress{}
	for index, each := range []struct {
		of             *progress
		missing, after time.Duration
		expected       string
	}{
		{first, cachestate.StalledAfter - time.Second, 0, ""},
		{first, cachestate.StalledAfter, 0, relistVerification},
		{first, cachestate.StalledAfter, relistGap - time.Second, ""},
		{first, cachestate.StalledAfter, relistGap, relistVerification},
		{&progress{}, cachestate.StalledAfter, 0, ""},
	} {
		if actual := each.of.claimRelist(cachestate.Evidence{CacheLag: cachestate.CacheLag{Missing: each.missing}}, 0, at(each.after)); actual != each.expected {
			t.Errorf("step %d gives %q", index, actual)
		}
	}
}

func TestARelistCountsOnlyOnceTheStoreHasIt(t *testing.T) {
	allowRelists(t, 1)
	idle, now := idleInformer(), time.Now()
	idle.Progress.EndList("50", now)
	idle.Progress.claimRelist(cachestate.Evidence{IsRewound: true}, 0, now)
	if !idle.RelistedSince(50).IsZero() {
		t.Error("it counts before the list has come")
	}
	idle.Progress.EndList("50", now)
	for stored, expected := range map[uint64]time.Time{10: {}, 90: {}, 50: now} {
		if actual := idle.RelistedSince(stored); actual != expected {
			t.Errorf("with a store at %d: %v", stored, actual)
		}
	}
}
