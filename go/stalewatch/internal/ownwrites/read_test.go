package ownwrites

import (
	"net/http"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAListWaitsForAWriteToAnObjectThatOnlyTheOverlayLetsMatch(t *testing.T) {
	t.Parallel()
	idle := overlaidTable()
	idle.tracker.DelaysReads = true
	idle.put(testkit.WithVersion("a", "2", "gold"))
	relabeled := testkit.WithVersion("a", "3", "gold", "draining")
	relabeled.SetGroupVersionKind(idle.cachedType.GroupVersionKind)
	if !idle.send(http.MethodPut, "a")(relabeled) {
		t.Fatal("reads don't show the new label")
	}
	idle.beginWrite(apiserver.Target{Name: "a"}).answer(parseWrites(http.MethodPost, apiserver.Target{Name: "a", Subresource: "eviction"}, nil, nil))
	for label, expected := range map[string]int{"draining": 1, "other": 0} {
		read := cachedRead{options: &ListOptions{LabelSelector: labels.SelectorFromSet(labels.Set{label: "yes"})}}
		if actual := len(read.affectingWrites(idle)); actual != expected {
			t.Errorf("a List with the label %q waits for %d writes, expected %d", label, actual, expected)
		}
	}
}

func TestACacheIsLateUntilAWriteArrivesInTime(t *testing.T) {
	var delay readDelay
	if delay.noteMissing(readWaitLimit); delay.isLate() {
		t.Error("it's late within the limit")
	}
	if delay.noteMissing(readWaitLimit + time.Second); !delay.isLate() {
		t.Error("it isn't late")
	}
	if delay.noteArrival(time.Millisecond); delay.isLate() {
		t.Error("it's still late after a write has arrived in time")
	}
}
