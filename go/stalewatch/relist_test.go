package stalewatch

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/util/flowcontrol"
)

func (p *progress) noteRewound() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isRewound = true
}

// allowRelists is for a test that does not run in parallel.
func allowRelists(t *testing.T, count int) {
	original := relistRate
	relistRate = flowcontrol.NewTokenBucketPassiveRateLimiter(1e-6, count)
	t.Cleanup(func() { relistRate = original })
}

func TestACheckProvesNothingIfTheCacheMovesMeanwhile(t *testing.T) {
	idle := idleInformer()
	now := time.Now()
	before := idle.progress.current()
	idle.progress.noteEvent(watch.Added, "11", now)
	idle.progress.noteCheck(before, true, true, now)
	expectReason(t, idle, now.Add(time.Hour), "")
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
		expectReason(t, idle, now, expected)
		expectReason(t, idle, now.Add(silenceHolds), "")
		idle.progress.noteEvent(watch.Bookmark, "21", now)
		expectReason(t, idle, now, "")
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

func TestOnlyARewindMakesAQuietCacheListAndForgetItsWrites(t *testing.T) {
	o, faulty := startFaulty(t, Settings{DisableWatchRenewal: true})
	followed := o.informer()
	lists := faulty.lists.Load()
	o.eventually("it has checked twice", func() bool { return faulty.checks.Load() >= 2 })
	expectReason(t, followed, time.Now().Add(time.Hour), "")

	followed.awaitUpdate(withVersion("undone", "90000001"))
	followed.progress.noteEvent(watch.Bookmark, "90000000", time.Now())
	o.eventually("the write is given up", func() bool { return followed.lag(time.Now()).missing == 0 })
	// A list without a version is consistent.
	if count := faulty.lists.Load() - lists; count != 1 || strings.Contains(faulty.lastList.Load().(string), "resourceVersion=") {
		t.Errorf("%d lists, the last with %v", count, faulty.lastList.Load())
	}
	o.expectToReceive("later")
	expectReason(t, followed, time.Now(), "")
}
