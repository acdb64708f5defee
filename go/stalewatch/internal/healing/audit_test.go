package healing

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

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/testkit"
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
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf(each.version, each.listed), nil })
		idle.Audit.Run(context.Background(), true)
		if idle.Progress.hasLostEvents {
			t.Errorf("%s: one look was enough", name)
		}
		idle.Audit.Run(context.Background(), true)
		var actual string
		for result, isTrue := range map[string]bool{
			"verified": idle.Audit.verifiedAt.Load() != nil, "lost": idle.Progress.hasLostEvents,
			"behind": idle.Progress.isBehind(), "rewound": idle.Progress.isRewound,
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
	idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
		requests = append(requests, fmt.Sprint(list.ResourceVersion, list.ResourceVersionMatch, "/", list.name()))
		return pageOf("10", objects{"a": 5, "b": 7}), nil
	})
	idle.Audit.step()
	idle.Audit.step()
	if !slices.Equal(requests, []string{"0/", "10Exact/b"}) || idle.Audit.state != auditRepairing {
		t.Errorf("the audit is %s after %q", idle.Audit.state, requests)
	}
}

func TestAnOlderWatchCacheVerifiesACacheOnlyIfItHasTheSameObjects(t *testing.T) {
	for version, listed := range map[string]objects{"3": nil, "4": {"a": 4}, "7": {"a": 5}} {
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf(version, listed), nil })
		idle.Audit.step()
		if isVerified := idle.Audit.verifiedAt.Load() != nil; idle.Audit.state != auditClean || isVerified != (version == "7") || idle.Progress.isRewound {
			t.Errorf("with a list at %s, the audit is %s, and verified: %v", version, idle.Audit.state, isVerified)
		}
	}
}

func TestADeleteIsJudgedOnceTheStoreHasPassedTheList(t *testing.T) {
	for isDelivered, expected := range map[bool]auditState{true: auditClean, false: auditRepairing} {
		requests := 0
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) {
			requests++
			return pageOf("20", nil), nil
		})
		idle.Audit.step()
		for _, version := range []uint64{15, 20} {
			if idle.Audit.state != auditSuspect || requests != 1 {
				t.Fatalf("before version %d, the audit is %s after %d requests", version, idle.Audit.state, requests)
			}
			idle.Progress.NoteEvent(watch.Added, fmt.Sprint(version), time.Now())
			idle.backlog.stored = version
			if isDelivered && version == 20 {
				_ = idle.Store().(storeWithoutVersion).Delete(testkit.WithVersion("a", "5"))
			}
			idle.Audit.step()
		}
		if idle.Audit.state != expected || (idle.Audit.verifiedAt.Load() != nil) != isDelivered {
			t.Errorf("if the delete is delivered (%v), the audit is %s", isDelivered, idle.Audit.state)
		}
	}
}

// With a stuck API server, each relist finds changes, but no watch has lost them.
func TestOnlyAChangeThatTheWatchHadPassedCountsAsLost(t *testing.T) {
	for version, expected := range map[uint64]float64{7: 1, 11: 0} {
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf("20", objects{"a": version}), nil })
		idle.Audit.Run(context.Background(), true)
		idle.Audit.Run(context.Background(), true)
		if idle.Progress.claimRelist(cachestate.Evidence{CacheLag: cachestate.CacheLag{Missing: cachestate.StalledAfter}}, 0, time.Now()) != relistVerification {
			t.Fatalf("no relist for version %d", version)
		}
		idle.relistAt(t, 20, objects{"a": version})
		idle.Audit.step()
		if counted := idle.missed(t); counted != expected || idle.Audit.verifiedAt.Load() == nil {
			t.Errorf("with version %d, %v events count as lost, expected %v", version, counted, expected)
		}
	}
}

func TestAWatchThatKeepsLosingEventsIsRepairedEachTime(t *testing.T) {
	listed := objects{"a": 5, "lost-0": 9}
	var idle *Informer
	idle = auditedInformer(t, func(fakeList) (apiserver.VersionList, error) {
		return pageOf(fmt.Sprint(idle.backlog.stored), listed), nil
	})
	for round := uint64(1); round <= 3; round++ {
		idle.Audit.step()
		idle.Audit.step()
		if !idle.Progress.hasLostEvents {
			t.Fatalf("in round %d, the audit is %s", round, idle.Audit.state)
		}
		idle.relistAt(t, 10+10*round, listed)
		listed[fmt.Sprint("lost-", round)] = 9 + 10*round
		idle.Audit.step()
		if wait := time.Until(idle.Audit.dueAt); idle.missed(t) != float64(round) || wait < 3*time.Minute || wait > 7*time.Minute {
			t.Fatalf("in round %d, %v events are counted, and the next audit is %v away", round, idle.missed(t), wait)
		}
	}
}

func TestACacheIsUnverifiedWhileTheSameDifferenceSurvives(t *testing.T) {
	listed := objects{"a": 5, "foreign": 7}
	idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf("30", listed), nil })
	idle.Audit.step()
	idle.Audit.step()
	idle.relistAt(t, 20, nil)
	// The filtered object keeps changing, which isn't a sign of a silent watch.
	listed["foreign"] = 25
	for range 3 {
		idle.Audit.Run(context.Background(), true)
		if !idle.Audit.isUnverified.Load() || idle.Progress.awaitsList() || idle.Progress.isBehind() || idle.missed(t) > 0 {
			t.Fatalf("the audit is %s, and has counted %v events", idle.Audit.state, idle.missed(t))
		}
	}
	delete(listed, "foreign")
	idle.Audit.step()
	if idle.Audit.isUnverified.Load() || idle.Audit.verifiedAt.Load() == nil {
		t.Errorf("without the filtered object, the audit is %s", idle.Audit.state)
	}
}

func TestASecondLookReadsTheLatestStateIfItsVersionHasExpired(t *testing.T) {
	for code, expected := range map[int32]auditState{410: auditRepairing, 400: auditRepairing, 429: auditSuspect} {
		idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
			if list.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
				return apiserver.VersionList{}, testkit.StatusError(code, "")
			}
			return pageOf("20", objects{"a": 7}), nil
		})
		idle.Audit.step()
		idle.Audit.step()
		if idle.Audit.state != expected {
			t.Errorf("after status %d, the audit is %s", code, idle.Audit.state)
		}
	}
}

func TestOnlyA429BringsAnAuditBackEarly(t *testing.T) {
	for code, isEarly := range map[int32]bool{429: true, 500: false} {
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) {
			return apiserver.VersionList{}, testkit.StatusError(code, "")
		})
		idle.Audit.step()
		first := time.Until(idle.Audit.dueAt)
		idle.Audit.step()
		if second := time.Until(idle.Audit.dueAt); (first < time.Minute && second > first) != isEarly {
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
		idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
			if list.Limit == 1 {
				return countedAs(20_000), nil
			}
			return pageOf("20", each.listed), nil
		})
		idle.Source.sendsBookmarks.Store(each.hasWatchCache)
		if each.isFiltered {
			idle.Scope.Load().Labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		}
		idle.Audit.step()
		expected := each.intervals * defaultAuditEvery
		if wait := time.Until(idle.Audit.dueAt); wait < expected*7/10 || wait > expected*13/10 {
			t.Errorf("%s: the next audit is %v away, expected about %v", name, wait, expected)
		}
	}
}

func TestAFilteredCheckReadsEtcdOnlyIfTheWatchCacheIsBehind(t *testing.T) {
	for watchCache, expected := range map[string]int{"20": 0, "10": 1} {
		scans := 0
		idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
			switch {
			case list.Labels.Empty():
				return countedAs(20_000), nil
			case list.ResourceVersion == apiserver.AnyVersion:
				return pageOf(watchCache, objects{"a": 5}), nil
			case list.name() == "":
				scans++
			}
			return pageOf("20", objects{"a": 11}), nil
		})
		idle.Scope.Load().Labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		for range 3 {
			idle.Audit.checkQuiet(context.Background())
		}
		if scans != expected || idle.Progress.isBehind() != (expected > 0) {
			t.Errorf("with a watch cache at %s, etcd was scanned %d times", watchCache, scans)
		}
	}
}

func TestAnotherCountStartsOneEarlyAudit(t *testing.T) {
	for remaining, startsAudit := range map[int64]bool{0: false, 7: true} {
		idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
			page := pageOf("20", objects{"a": 5})
			if list.Limit == checkedObjects {
				page.Continue, page.RemainingItemCount = "more", &remaining
			}
			return page, nil
		})
		idle.Group.AuditEvery = 1000 * time.Hour
		for _, expected := range []bool{startsAudit, false} {
			idle.Audit.checkQuiet(context.Background())
			if isDue := time.Until(idle.Audit.dueAt) <= 0; isDue != expected {
				t.Errorf("with %d more objects, an audit is due: %v", remaining, isDue)
			}
			idle.Audit.step()
		}
		requireReason(t, idle, time.Now().Add(time.Hour), "")
	}
}

func TestAHeadBeforeAPendingWriteProvesARestore(t *testing.T) {
	for head, isRestored := range map[string]bool{"15": true, "20": false} {
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf(head, objects{"a": 5}), nil })
		writes := idle.Writes.(*fakeWrites)
		writes.written.Store(20)
		idle.Audit.Run(context.Background(), true)
		if idle.Progress.isRewound != isRestored || (writes.undoneAfter == 15) != isRestored {
			t.Errorf("with a head of %s, the writes after %d are undone", head, writes.undoneAfter)
		}
	}
}

func TestAWriteBehindTheCacheIsALostEventOnlyIfEtcdIsNotBehindToo(t *testing.T) {
	for head, isRestored := range map[string]bool{"8": true, "12": false} {
		idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf(head, objects{"a": 5, "b": 8}), nil })
		idle.Writes.(*fakeWrites).written.Store(8)
		idle.Audit.Settles(clock.Now(), clock.Now())
		// The first plan makes an audit due, although the cache isn't quiet.
		idle.Audit.plan(time.Hour, time.Now())
		idle.Audit.plan(time.Hour, time.Now())(context.Background())
		if idle.Progress.isRewound != isRestored || (idle.Audit.state == auditSuspect) == isRestored {
			t.Errorf("with a head of %s, the audit is %s", head, idle.Audit.state)
		}
	}
}
