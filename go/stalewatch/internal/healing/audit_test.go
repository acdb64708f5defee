package stalewatch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/watch"
)

func TestAuditStatesFollowTheSharedTable(t *testing.T) {
	var rows []struct{ Name, From, On, To, Wait string }
	text, err := os.ReadFile("../../testdata/audit-states.json")
	if err = errors.Join(err, json.Unmarshal(text, &rows)); err != nil || len(rows) == 0 {
		t.Fatal(err)
	}
	for _, row := range rows {
		if step := auditState(row.From).after(auditEvent(row.On)); step != (auditStep{auditState(row.To), auditWait(row.Wait)}) {
			t.Errorf("%s: %v", row.Name, step)
		}
	}
}

func TestWhatAnAuditOfAQuietCacheProves(t *testing.T) {
	for name, each := range map[string]struct {
		version  string
		listed   objects
		expected string
	}{
		"the same objects":          {"10", objects{"a": 5}, "verified"},
		"the same in a newer list":  {"20", objects{"a": 5}, "verified"},
		"a lost create":             {"10", objects{"a": 5, "b": 7}, "lost"},
		"a lost update":             {"10", objects{"a": 7}, "lost"},
		"a lost delete":             {"10", nil, "lost"},
		"an old change, newer list": {"20", objects{"a": 7}, "lost"},
		"a later change":            {"20", objects{"a": 11}, "behind"},
		"a delete at any time":      {"20", nil, "behind"},
		"an older list":             {"9", objects{"a": 5}, "rewound"},
		"a list without a version":  {"", nil, ""},
	} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(each.version, each.listed), nil })
		idle.audit.run(context.Background(), true)
		if idle.progress.hasLostEvents {
			t.Errorf("%s: one look was enough", name)
		}
		idle.audit.run(context.Background(), true)
		var actual string
		for result, isTrue := range map[string]bool{
			"verified": idle.audit.verifiedAt.Load() != nil, "lost": idle.progress.hasLostEvents,
			"behind": idle.progress.isBehind(), "rewound": idle.progress.isRewound,
		} {
			if isTrue {
				actual += result
			}
		}
		if actual != each.expected {
			t.Errorf("%s: %q, expected %q", name, actual, each.expected)
		}
	}
}

func TestAnAuditReadsTheWatchCacheAndThenOnlyTheSuspect(t *testing.T) {
	var requests []string
	idle := auditedInformer(t, func(list fakeList) (versionList, error) {
		requests = append(requests, fmt.Sprint(list.ResourceVersion, list.ResourceVersionMatch, "/", list.name()))
		return pageOf("10", objects{"a": 5, "b": 7}), nil
	})
	idle.audit.step()
	idle.audit.step()
	if !slices.Equal(requests, []string{"0/", "10Exact/b"}) || idle.audit.state != auditRepairing {
		t.Errorf("the audit is %s after %q", idle.audit.state, requests)
	}
}

func TestAnOlderWatchCacheVerifiesACacheOnlyIfItHasTheSameObjects(t *testing.T) {
	for version, listed := range map[string]objects{"3": nil, "4": {"a": 4}, "7": {"a": 5}} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(version, listed), nil })
		idle.audit.step()
		if isVerified := idle.audit.verifiedAt.Load() != nil; idle.audit.state != auditClean || isVerified != (version == "7") || idle.progress.isRewound {
			t.Errorf("with a list at %s, the audit is %s, and verified: %v", version, idle.audit.state, isVerified)
		}
	}
}

func TestADeleteIsJudgedOnceTheStoreHasPassedTheList(t *testing.T) {
	for isDelivered, expected := range map[bool]auditState{true: auditClean, false: auditRepairing} {
		requests := 0
		idle := auditedInformer(t, func(fakeList) (versionList, error) {
			requests++
			return pageOf("20", nil), nil
		})
		idle.audit.step()
		for _, version := range []uint64{15, 20} {
			if idle.audit.state != auditSuspect || requests != 1 {
				t.Fatalf("before version %d, the audit is %s after %d requests", version, idle.audit.state, requests)
			}
			idle.progress.noteEvent(watch.Added, fmt.Sprint(version), time.Now())
			idle.backlog.stored = version
			if isDelivered && version == 20 {
				_ = idle.store().(storeWithoutVersion).Delete(withVersion("a", "5"))
			}
			idle.audit.step()
		}
		if idle.audit.state != expected || (idle.audit.verifiedAt.Load() != nil) != isDelivered {
			t.Errorf("if the delete is delivered (%v), the audit is %s", isDelivered, idle.audit.state)
		}
	}
}

// With a stuck API server, each relist finds changes, but no watch has lost them.
func TestOnlyAChangeThatTheWatchHadPassedCountsAsLost(t *testing.T) {
	for version, expected := range map[uint64]float64{7: 1, 11: 0} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf("20", objects{"a": version}), nil })
		idle.audit.run(context.Background(), true)
		idle.audit.run(context.Background(), true)
		if idle.progress.claimRelist(evidence{cacheLag: cacheLag{missing: stalledAfter}}, 0, time.Now()) != relistVerification {
			t.Fatalf("no relist for version %d", version)
		}
		idle.relistAt(t, 20, objects{"a": version})
		idle.audit.step()
		if counted := idle.missed(t); counted != expected || idle.audit.verifiedAt.Load() == nil {
			t.Errorf("with version %d, %v events count as lost, expected %v", version, counted, expected)
		}
	}
}

func TestAWatchThatKeepsLosingEventsIsRepairedEachTime(t *testing.T) {
	listed := objects{"a": 5, "lost-0": 9}
	var idle *informer
	idle = auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(fmt.Sprint(idle.backlog.stored), listed), nil })
	for round := uint64(1); round <= 3; round++ {
		idle.audit.step()
		idle.audit.step()
		if !idle.progress.hasLostEvents {
			t.Fatalf("in round %d, the audit is %s", round, idle.audit.state)
		}
		idle.relistAt(t, 10+10*round, listed)
		listed[fmt.Sprint("lost-", round)] = 9 + 10*round
		idle.audit.step()
		if wait := time.Until(idle.audit.dueAt); idle.missed(t) != float64(round) || wait < 3*time.Minute || wait > 7*time.Minute {
			t.Fatalf("in round %d, %v events are counted, and the next audit is %v away", round, idle.missed(t), wait)
		}
	}
}

func TestACacheIsUnverifiedWhileTheSameDifferenceSurvives(t *testing.T) {
	listed := objects{"a": 5, "foreign": 7}
	idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf("30", listed), nil })
	idle.audit.step()
	idle.audit.step()
	idle.relistAt(t, 20, nil)
	// The filtered object keeps changing, which isn't a sign of a silent watch.
	listed["foreign"] = 25
	for range 3 {
		idle.audit.run(context.Background(), true)
		if !idle.audit.isUnverified.Load() || idle.progress.awaitsList() || idle.progress.isBehind() || idle.missed(t) > 0 {
			t.Fatalf("the audit is %s, and has counted %v events", idle.audit.state, idle.missed(t))
		}
	}
	delete(listed, "foreign")
	idle.audit.step()
	if idle.audit.isUnverified.Load() || idle.audit.verifiedAt.Load() == nil {
		t.Errorf("without the filtered object, the audit is %s", idle.audit.state)
	}
}

func TestASecondLookReadsTheLatestStateIfItsVersionHasExpired(t *testing.T) {
	for code, expected := range map[int32]auditState{410: auditRepairing, 400: auditRepairing, 429: auditSuspect} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			if list.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
				return versionList{}, statusError(code, "")
			}
			return pageOf("20", objects{"a": 7}), nil
		})
		idle.audit.step()
		idle.audit.step()
		if idle.audit.state != expected {
			t.Errorf("after status %d, the audit is %s", code, idle.audit.state)
		}
	}
}

func TestOnlyA429BringsAnAuditBackEarly(t *testing.T) {
	for code, isEarly := range map[int32]bool{429: true, 500: false} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return versionList{}, statusError(code, "") })
		idle.audit.step()
		first := time.Until(idle.audit.dueAt)
		idle.audit.step()
		if second := time.Until(idle.audit.dueAt); (first < time.Minute && second > first) != isEarly {
			t.Errorf("after status %d, the audit waits for %v and then %v", code, first, second)
		}
	}
}

func TestAuditsArePacedByWhatTheServerReads(t *testing.T) {
	large := objects{"a": 5}
	for number := range 50_000 {
		large[strconv.Itoa(number)] = 11
	}
	for name, each := range map[string]struct {
		listed                    objects
		isFiltered, hasWatchCache bool
		intervals                 time.Duration
	}{
		"a small cache":                    {objects{"a": 5}, false, true, 1},
		"a large cache":                    {large, false, true, 10},
		"a selector in the watch cache":    {objects{"a": 5}, true, true, 1},
		"a selector without a watch cache": {objects{"a": 5}, true, false, 4},
	} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			if list.Limit == 1 {
				return countedAs(20_000), nil
			}
			return pageOf("20", each.listed), nil
		})
		idle.source.sendsBookmarks.Store(each.hasWatchCache)
		if each.isFiltered {
			idle.scope.Load().labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		}
		idle.audit.step()
		expected := each.intervals * defaultAuditEvery
		if wait := time.Until(idle.audit.dueAt); wait < expected*7/10 || wait > expected*13/10 {
			t.Errorf("%s: the next audit is %v away, expected about %v", name, wait, expected)
		}
	}
}

func TestAFilteredCheckReadsEtcdOnlyIfTheWatchCacheIsBehind(t *testing.T) {
	for watchCache, expected := range map[string]int{"20": 0, "10": 1} {
		scans := 0
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			switch {
			case list.labels.Empty():
				return countedAs(20_000), nil
			case list.ResourceVersion == anyVersion:
				return pageOf(watchCache, objects{"a": 5}), nil
			case list.name() == "":
				scans++
			}
			return pageOf("20", objects{"a": 11}), nil
		})
		idle.scope.Load().labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		for range 3 {
			idle.audit.checkQuiet(context.Background())
		}
		if scans != expected || idle.progress.isBehind() != (expected > 0) {
			t.Errorf("with a watch cache at %s, etcd was scanned %d times", watchCache, scans)
		}
	}
}

func TestAnotherCountStartsOneEarlyAudit(t *testing.T) {
	for remaining, startsAudit := range map[int64]bool{0: false, 7: true} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			page := pageOf("20", objects{"a": 5})
			if list.Limit == checkedObjects {
				page.Continue, page.RemainingItemCount = "more", &remaining
			}
			return page, nil
		})
		idle.group.auditEvery = 1000 * time.Hour
		for _, expected := range []bool{startsAudit, false} {
			idle.audit.checkQuiet(context.Background())
			if isDue := time.Until(idle.audit.dueAt) <= 0; isDue != expected {
				t.Errorf("with %d more objects, an audit is due: %v", remaining, isDue)
			}
			idle.audit.step()
		}
		requireReason(t, idle, time.Now().Add(time.Hour), "")
	}
}

func TestAHeadBeforeAPendingWriteProvesARestore(t *testing.T) {
	for head, isRestored := range map[string]bool{"15": true, "20": false} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(head, objects{"a": 5}), nil })
		writes := idle.writes.(*fakeWrites)
		writes.written.Store(20)
		idle.audit.run(context.Background(), true)
		if idle.progress.isRewound != isRestored || (writes.undoneAfter == 15) != isRestored {
			t.Errorf("with a head of %s, the writes after %d are undone", head, writes.undoneAfter)
		}
	}
}

func TestAWriteBehindTheCacheIsALostEventOnlyIfEtcdIsNotBehindToo(t *testing.T) {
	for head, isRestored := range map[string]bool{"8": true, "12": false} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(head, objects{"a": 5, "b": 8}), nil })
		idle.writes.(*fakeWrites).written.Store(8)
		idle.audit.settles(currentMoment(), currentMoment())
		// The first plan makes an audit due, although the cache isn't quiet.
		idle.audit.plan(time.Hour, time.Now())
		idle.audit.plan(time.Hour, time.Now())(context.Background())
		if idle.progress.isRewound != isRestored || (idle.audit.state == auditSuspect) == isRestored {
			t.Errorf("with a head of %s, the audit is %s", head, idle.audit.state)
		}
	}
}
