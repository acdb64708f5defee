package stalewatch

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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

func TestWhatACheckProves(t *testing.T) {
	for name, each := range map[string]struct {
		head, item, next    string
		remaining           int64
		isRewound, isBehind bool
	}{
		"a newer list":  {"20", "10", "more", 1, false, false},
		"an older list": {"9", "9", "more", 1, true, false},
		"no version":    {"", "9", "more", 1, false, false},
		"a newer item":  {"20", "11", "more", 1, false, true},
		"more objects":  {"20", "10", "more", 2, false, true},
		"no count":      {"20", "10", "more", 0, false, false},
		"fewer objects": {"20", "10", "", 0, false, true},
	} {
		page := &corev1.ConfigMapList{Items: []corev1.ConfigMap{*withVersion("a", each.item)}}
		page.ListMeta = metav1.ListMeta{ResourceVersion: each.head, Continue: each.next}
		if each.remaining > 0 {
			page.RemainingItemCount = &each.remaining
		}
		isRewound, isBehind := position{version: "10", objects: 2}.compare(page)
		if isRewound != each.isRewound || isBehind != each.isBehind {
			t.Errorf("%s: rewound %v, behind %v", name, isRewound, isBehind)
		}
	}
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

func TestAListRefutesAnEstimatedCount(t *testing.T) {
	allowRelists(t, 2)
	for listed, expected := range []string{"", reasonSilent} {
		idle := idleInformer()
		idle.progress.noteCheck(position{}, false, true, time.Now())
		idle.progress.noteOtherCount(position{})
		now := time.Now().Add(stalledAfter)
		idle.progress.claimRelist(idle.evidence(now), time.Minute, now)
		list := metav1.ListMeta{ResourceVersion: "20"}
		idle.progress.notePage(&corev1.ConfigMapList{ListMeta: list, Items: make([]corev1.ConfigMap, listed)}, now)
		expectReason(t, idle, now, expected)

		remaining := int64(7)
		check := metav1.ListMeta{ResourceVersion: "30", Continue: "more", RemainingItemCount: &remaining}
		if _, isBehind := idle.progress.current().compare(&corev1.ConfigMapList{ListMeta: check}); isBehind != (listed > 0) {
			t.Errorf("after a list of %d objects: behind %v", listed, isBehind)
		}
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
	o, faulty := startFaulty(t, Settings{Relist: true, DisableWatchRenewal: true})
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
