package ownwrites

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func typedVersion(name string, version int) *corev1.ConfigMap {
	object := testkit.WithVersion(name, fmt.Sprint(version), "gold")
	object.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}
	object.UID = "uid"
	return object
}

func TestBeyondItsBoundsTheOverlayLeavesWritesToAWait(t *testing.T) {
	for name, fill := range map[string]func(*overlay){
		"bytes": func(o *overlay) { o.put("large", entry{size: maxOverlayBytes - 200}) },
		"entries": func(o *overlay) {
			for index := range maxOverlayEntries - 1 {
				o.put(fmt.Sprint(index), entry{})
			}
		},
	} {
		idle := overlaidTable()
		fill(&idle.overlay)
		for index, key := range []string{"a", "b", "a"} {
			if isShown := idle.send(http.MethodPut, key)(typedVersion(key, 10+index)); isShown != (key == "a") {
				t.Errorf("%s: write %d is shown: %v", name, index, isShown)
			}
		}
	}
}

func TestOnlyAListThatProvesARestoreEndsANewerEntry(t *testing.T) {
	for name, each := range map[string]struct {
		from, version string
		isShown       bool
	}{
		"an older list":                   {"5", "9", true},
		"an older consistent list":        {"", "9", false},
		"a restore with a bumped version": {"5", "1000000", false},
	} {
		idle := overlaidTable()
		idle.send(http.MethodPut, "a")(typedVersion("a", 10))
		idle.overlay.BeginList(metav1.ListOptions{ResourceVersion: each.from}, clock.Now()+1)
		idle.overlay.NotePage(&corev1.ConfigMapList{ListMeta: metav1.ListMeta{ResourceVersion: each.version}, Items: []corev1.ConfigMap{*typedVersion("a", 5)}})
		if isShown := idle.shown() != nil; isShown != each.isShown {
			t.Errorf("after %s, the write is shown: %v", name, isShown)
		}
	}
}

func TestAWriteWhoseEventIsLostStaysUntilTheStoreDeservesTrust(t *testing.T) {
	const auditEvery = 10 * time.Minute
	for _, every := range []time.Duration{0, auditEvery} {
		idle := overlaidTable()
		idle.informer.Group.AuditEvery = every
		idle.send(http.MethodPost, "")(typedVersion("a", 10))
		idle.stored().version = 11
		now := time.Now()
		idle.endWaits("a", 0, now)
		idle.endWaits("a", 0, now.Add(auditEvery-time.Second))
		if idle.shown() == nil || testkit.PointerAt[atomic.Bool](idle.informer.Audit, "isWanted").Load() != (every > 0) {
			t.Fatalf("with audits every %v, it has ended, or hasn't asked for one", every)
		}
		idle.endWaits("a", 0, now.Add(auditEvery))
		if isShown := idle.shown() != nil; isShown != (every > 0) {
			t.Errorf("with audits every %v, it's shown without one: %v", every, isShown)
		}
		later := now.Add(time.Second)
		testkit.PointerAt[atomic.Pointer[time.Time]](idle.informer.Audit, "verifiedAt").Store(&later)
		if idle.check("a", 0); idle.shown() != nil {
			t.Error("it has outlasted a clean audit")
		}
	}
}

func TestARestoreUndoesOnlyLaterWrites(t *testing.T) {
	idle := overlaidTable()
	idle.send(http.MethodPut, "a")(typedVersion("a", 8))
	idle.send(http.MethodPut, "b")(typedVersion("b", 9))
	if idle.overlay.DropUndone(8, clock.Now()+1); idle.shown() == nil || idle.overlay.HighestVersion() != 8 {
		t.Errorf("the overlay has %+v", idle.overlay.snapshot())
	}
}
