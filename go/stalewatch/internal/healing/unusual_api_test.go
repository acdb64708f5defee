package healing

import (
	"context"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestVersionsHaveNoOrderUnlessTheObjectsHaveNumbers(t *testing.T) {
	for versions, expected := range map[[2]string]bool{{"7", "5"}: true, {"", "5"}: true, {"7", "abc.5"}: false} {
		page := &corev1.ConfigMapList{ListMeta: metav1.ListMeta{ResourceVersion: versions[0]}, Items: []corev1.ConfigMap{*testkit.WithVersion("a", versions[1])}}
		if hasOrderedVersions(page) != expected {
			t.Errorf("%v have an order: %v", versions, !expected)
		}
	}
}

func TestAWatchWhoseVersionsHaveNoOrderIsNotRenewed(t *testing.T) {
	now := time.Now()
	for version, renews := range map[string]bool{"11": true, "abc.5": false} {
		planned := idleSource(now, watch.NewFake()).planWatch(metav1.ListOptions{ResourceVersion: "10"}, now)
		planned.NoteEvent(watch.Event{Type: watch.Added, Object: testkit.WithVersion("a", version)}, now)
		planned.NoteEvent(watch.Event{Type: watch.Bookmark, Object: testkit.WithVersion("", "12")}, now)
		if planned.tick(context.Background(), now.Add(2*time.Minute)); (planned.renewal != nil) != renews {
			t.Errorf("after the version %s, the renewal is %v", version, planned.renewal)
		}
		planned.cancelRenewal()
	}
}

func TestAnAuditComparesKeysIfVersionsHaveNoOrder(t *testing.T) {
	for name, each := range map[string]struct {
		listed objects
		isLost bool
	}{
		"the same keys": {objects{"a": 0}, false},
		"a lost delete": {objects{}, true},
		"a lost create": {objects{"a": 0, "b": 0}, true},
	} {
		idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
			if list.ResourceVersion != "" {
				t.Errorf("%s: it asks for the version %s", name, list.ResourceVersion)
			}
			return pageOf("", each.listed), nil
		})
		idle.isUnordered.Store(true)
		idle.Audit.Run(context.Background(), true)
		idle.Audit.Run(context.Background(), true)
		if idle.Progress.hasLostEvents != each.isLost || idle.Progress.isRewound || idle.Audit.verifiedAt.Load() != nil {
			t.Errorf("%s: lost: %v, verified at %v", name, idle.Progress.hasLostEvents, idle.Audit.verifiedAt.Load())
		}
	}
}

func TestATypeThatCannotBeWatchedIsNotStale(t *testing.T) {
	for status, expected := range map[int32]string{http.StatusMethodNotAllowed: "", http.StatusBadRequest: cachestate.ReasonServerError} {
		now := time.Now()
		source := idleSource(now, nil)
		source.informer.Health.fail(cachestate.Failure{Reason: cachestate.ReasonServerError}, now.Add(-time.Hour))
		source.planWatch(metav1.ListOptions{}, now).noteError(testkit.StatusError(status, ""))
		requireReason(t, source.informer, now, expected)
	}
}
