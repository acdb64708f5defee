package stalewatch

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/watch"
)

func TestACheckProvesNothingIfTheCacheMovesMeanwhile(t *testing.T) {
	idle := idleInformer()
	now := time.Now()
	before := idle.progress.current()
	idle.progress.noteEvent(watch.Added, "11", now)
	idle.progress.noteCheck(before, true, true, now)
	requireReason(t, idle, now.Add(time.Hour), "")
}

func TestACacheThatOnlyListsFeedStaysStalled(t *testing.T) {
	allowRelists(t, 2)
	for watchAge, expected := range map[time.Duration]string{time.Minute: reasonSilent, time.Hour: ""} {
		idle := idleInformer()
		idle.progress.noteCheck(position{}, false, true, time.Now())
		now := time.Now().Add(stalledAfter)
		idle.progress.claimRelist(idle.evidence(now), watchAge, now)
		idle.progress.endList("20", now)
		idle.progress.noteEvent(watch.Bookmark, "20", now)
		requireReason(t, idle, now, expected)
		requireReason(t, idle, now.Add(silenceHolds), "")
		idle.progress.noteEvent(watch.Bookmark, "21", now)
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
		{first, stalledAfter - time.Second, 0, ""},
		{first, stalledAfter, 0, relistVerification},
		{first, stalledAfter, relistGap - time.Second, ""},
		{first, stalledAfter, relistGap, relistVerification},
		{&progress{}, stalledAfter, 0, ""},
	} {
		if actual := each.of.claimRelist(evidence{cacheLag: cacheLag{missing: each.missing}}, 0, at(each.after)); actual != each.expected {
			t.Errorf("step %d gives %q", index, actual)
		}
	}
}

func TestARelistCountsOnlyOnceTheStoreHasIt(t *testing.T) {
	allowRelists(t, 1)
	idle, now := idleInformer(), time.Now()
	idle.progress.endList("50", now)
	idle.progress.claimRelist(evidence{isRewound: true}, 0, now)
	if !idle.relistedSince(50).IsZero() {
		t.Error("it counts before the list has come")
	}
	idle.progress.endList("50", now)
	for stored, expected := range map[uint64]time.Time{10: {}, 90: {}, 50: now} {
		if actual := idle.relistedSince(stored); actual != expected {
			t.Errorf("with a store at %d: %v", stored, actual)
		}
	}
}
