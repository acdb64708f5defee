package ownwrites

import (
	"encoding/json"
	"math"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// fakeStore is both the status and the store of an informer that never runs.
type fakeStore struct {
	toolscache.Store
	version int
}

func (*fakeStore) IsStopped() bool { return false }

func (*fakeStore) HasSynced() bool { return true }

func (*fakeStore) LastSyncResourceVersion() string { return "" }

func (f *fakeStore) LastStoreSyncResourceVersion() string { return strconv.Itoa(f.version) }

// idleTable belongs to an informer of ConfigMaps that selects the label gold. Writes can't enter its overlay.
func idleTable() *table {
	of, _ := healing.NewGroup("idle", &rest.Config{}, healing.Policy{PollPeriod: math.MaxInt64})
	idle := healing.NewInformer(of, "", false)
	NewTracker(of, scheme.Scheme, Policy{Limits: Limits{Wait: defaultMaxWait, Doubt: maxDoubt}}).Track(idle, &corev1.ConfigMap{}, false)
	store := &fakeStore{Store: toolscache.NewStore(toolscache.MetaNamespaceKeyFunc)}
	idle.FollowMirror(store, store, nil)
	healing.AllInformers.Remove(idle)
	idle.Scope.Store(&apiserver.Scope{Labels: labels.SelectorFromSet(labels.Set{"gold": "yes"}), Fields: fields.Everything()})
	*testkit.PointerAt[time.Time](idle, "startedAt") = time.Now()
	*testkit.PointerAt[time.Time](idle, "movedAt") = time.Now()
	return tableOf(idle)
}

// overlaidTable has listed at version 1.
func overlaidTable() *table {
	idle := idleTable()
	idle.tracker.NoteCache(true)
	idle.overlay.EndList("1")
	return idle
}

func (t *table) stored() *fakeStore {
	return t.informer.Store().(*fakeStore)
}

// put stores an object, but delivers no event.
func (t *table) put(object *corev1.ConfigMap) {
	_ = t.stored().Add(object)
}

// await takes the response to a write that can't enter the overlay.
func (t *table) await(writes []write, before metav1.Object) []*Row {
	return (&Row{table: t, before: before}).answer(writes)
}

func (t *table) awaitUpdate(object *corev1.ConfigMap) []*Row {
	return t.await([]write{writeOf(object, false)}, nil)
}

func (t *table) expectState(in *testing.T, now time.Time, expected string) {
	in.Helper()
	if actual, _ := t.informer.Evidence(now).Decide(); actual != expected {
		in.Errorf("the state is %s, expected %s", actual, expected)
	}
}

// send begins a write. Its result takes the response, and says whether reads show it.
func (t *table) send(method, name string) func(response runtime.Object) bool {
	answer := t.sendTo(method, apiserver.Target{Name: name})
	return func(response runtime.Object) bool {
		rows := answer(response)
		return len(rows) == 0 || rows[0].state() >= writeShown
	}
}

// sendTo is like send, but its result takes nil for a lost response, and returns the rows of the table.
func (t *table) sendTo(method string, written apiserver.Target) func(response runtime.Object) []*Row {
	sent := t.beginWrite(written)
	inFlight := sent.flight
	return func(response runtime.Object) []*Row {
		defer t.overlay.endFlight(inFlight)
		if response == nil {
			return sent.answer(unknownWrite(written))
		}
		body, _ := json.Marshal(response)
		return sent.answer(parseWrites(method, written, &metav1.DeleteOptions{}, body))
	}
}

// shown returns what a read of "a" would, or nil.
func (t *table) shown() metav1.Object {
	found, _ := t.overlay.lookUp("a")
	return found.resolve(t.informer.Get("a"))
}
