package ownwrites

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

var storyNames = []string{"a", "b", "c"}

// story plays an API server and an informer one step at a time, so that a seed decides every interleaving. A change
// passes through the watch, the store and the handler in separate steps, and a response can be slower than all three.
type story struct {
	*testing.T
	random      *rand.Rand
	followed    *table
	losesEvents bool

	// states has the API server's objects at each version.
	states []map[string]*corev1.ConfigMap
	// watched is the version that the watch has reached.
	watched                      int
	responses, queued, unhandled []func()
	// floors has, for each name, the oldest version whose state a read may still show.
	floors map[string]int
	// awaited has the writes that the overlay has left to a wait.
	awaited []awaitedWrite
	// gated has the writes that still hold back a reconcile.
	gated []gatedWrite
	// onList runs between the API server's answer to a lookup and its arrival.
	onList func()
	steps  []string
}

type awaitedWrite struct {
	name    string
	version int
}

// gatedWrite is a request that has changed these names at most, when the API server was at this version.
type gatedWrite struct {
	rows       []*Row
	names      []string
	version    int
	isNameless bool
}

func (s *story) head() int { return len(s.states) - 1 }

// selected returns what a current cache would hold at the version.
func (s *story) selected(version int, name string) *corev1.ConfigMap {
	if object := s.states[version][name]; object != nil && s.followed.informer.Scope.Load().Matches(object) == apiserver.CertainMatch {
		return object
	}
	return nil
}

// commit takes nil for a removal.
func (s *story) commit(name string, object *corev1.ConfigMap) {
	next := maps.Clone(s.states[s.head()])
	if next[name] = object; object != nil {
		object.ResourceVersion = strconv.Itoa(len(s.states))
	}
	s.states = append(s.states, next)
}

// change makes a random write, and returns the response that the API server gives to it.
func (s *story) change(name string, method string) runtime.Object {
	object := s.states[s.head()][name].DeepCopy()
	switch {
	case method == http.MethodPost:
		object = testkit.ConfigMap(name, "gold")
		object.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}
		object.UID = types.UID(fmt.Sprint("uid-", len(s.states)))
		fallthrough
	case method == http.MethodPut && s.random.IntN(5) > 0:
		object.Labels = testkit.ConfigMap(name, []string{"gold", "gold", "silver"}[s.random.IntN(3)]).Labels
		object.Finalizers = [][]string{nil, {"example.com/guard"}}[s.random.IntN(2)]
		if isFinalized(object) {
			s.commit(name, nil)
		} else {
			s.commit(name, object)
		}
	case method == http.MethodPut, isTerminating(object): // These change nothing.
	case len(object.Finalizers) > 0:
		object.DeletionTimestamp, object.DeletionGracePeriodSeconds = &metav1.Time{Time: time.Unix(1, 0)}, new(int64)
		s.commit(name, object)
	default:
		s.commit(name, nil)
		return &metav1.Status{TypeMeta: metav1.TypeMeta{Kind: "Status"}, Details: &metav1.StatusDetails{UID: object.UID}}
	}
	return object
}

func (s *story) write(isOwn bool) {
	name := storyNames[s.random.IntN(len(storyNames))]
	method, inURL := []string{http.MethodPut, http.MethodPut, http.MethodDelete}[s.random.IntN(3)], name
	if s.states[s.head()][name] == nil {
		method, inURL = http.MethodPost, ""
	}
	if !isOwn {
		s.note("other %s %s: %s", method, name, describe(s.change(name, method)))
		return
	}
	complete := s.followed.send(method, inURL)
	response := s.change(name, method)
	version := s.head()
	s.note("own %s %s at %d: %s", method, name, version, describe(response))
	s.responses = append(s.responses, func() {
		isShown := complete(response)
		s.note("response of %s at %d, shown: %v", name, version, isShown)
		_, isStatus := response.(*metav1.Status)
		if isShown {
			s.floors[name] = max(s.floors[name], version)
		} else if s.awaited = append(s.awaited, awaitedWrite{name, version}); !isStatus && !isFinalized(response.(metav1.Object)) {
			s.fail("a write with a whole object needs a wait")
		}
	})
}

// writeBlindly makes a write whose response doesn't have the result.
func (s *story) writeBlindly() {
	name := storyNames[s.random.IntN(len(storyNames))]
	old, names := s.states[s.head()][name], []string{name}
	kind := []string{"lost", "lost", "leader", "scale", "eviction", "binding", "collection"}[s.random.IntN(7)]
	method, written := http.MethodPost, apiserver.Target{Name: name, Subresource: kind}
	switch {
	case kind == "leader", old == nil:
		written = apiserver.Target{}
	case kind == "collection":
		method, written = http.MethodDelete, apiserver.Target{}
	}
	if s.losesEvents || (written.Name != "" && kind != "lost" && s.describeShown(name) != describe(old)) {
		// The gate can't know of a lost event, or of which object the API server has under a name that reads don't show.
		return
	}
	answer := s.followed.sendTo(method, written)
	var response runtime.Object
	switch {
	case kind == "leader":
		names = storyNames
	case old == nil:
		s.change(name, http.MethodPost)
	case kind == "lost":
		s.change(name, []string{http.MethodPut, http.MethodDelete}[s.random.IntN(2)])
	case kind == "eviction":
		s.change(name, http.MethodDelete)
		response = &metav1.Status{}
	case kind == "collection":
		s.change(name, http.MethodDelete)
		response = &corev1.ConfigMapList{Items: []corev1.ConfigMap{*old}}
	default:
		changed := old.DeepCopy()
		s.commit(name, changed)
		response = &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Name: name, UID: old.UID, ResourceVersion: changed.ResourceVersion}}
	}
	version := s.head()
	s.note("own %s of %s at %d", kind, name, version)
	s.responses = append(s.responses, func() {
		s.note("response of %s at %d", kind, version)
		rows := answer(response)
		for _, row := range rows {
			// Only a Pod shows that it's bound.
			if kind == "binding" {
				row.shows = func(cached metav1.Object) bool { return apiserver.VersionOf(cached) >= uint64(version) }
			}
		}
		if kind != "binding" || len(rows) > 0 {
			s.gated = append(s.gated, gatedWrite{rows, names, version, written.Name == "" && response == nil})
		}
	})
}

// lookUp sends the next list, as the informer's own goroutine would.
func (s *story) lookUp() {
	i := s.followed
	i.mu.Lock()
	i.lookups.due = nil
	for _, each := range s.gated {
		for _, row := range each.rows {
			if row.state() < writeShown && (row.lookup.readsBack || (row.state() == writeUnknown && row.lookup.lacking == nil)) {
				row.lookup.plannedAt = time.Now()
				i.lookups.due = append(i.lookups.due, row)
			}
		}
	}
	if len(i.lookups.due) == 0 {
		i.mu.Unlock()
		return
	}
	next := i.nextBatch()
	i.mu.Unlock()
	s.note("look up %q at %d", next.scope.Fields, s.head())
	if next.readsBack {
		i.readBack(next)
	} else {
		i.verify(next)
	}
}

// list answers a lookup. Other steps happen while the response is on its way.
func (s *story) list(of *apiserver.Scope) (version string, items []*corev1.ConfigMap) {
	for _, name := range storyNames {
		if object := s.selected(s.head(), name); object != nil && of.Matches(object) == apiserver.CertainMatch {
			items = append(items, object)
		}
	}
	defer s.onList()
	return strconv.Itoa(s.head()), items
}

func (s *story) serveLookups() {
	s.followed.informer.Group.ListVersions = func(_ context.Context, of *apiserver.Scope, _ metav1.ListOptions) (apiserver.VersionList, error) {
		version, items := s.list(of)
		list := apiserver.VersionList{ListMeta: metav1.ListMeta{ResourceVersion: version}, Objects: map[string]uint64{}}
		for _, item := range items {
			list.Objects[item.Name] = apiserver.VersionOf(item)
		}
		return list, nil
	}
	s.followed.informer.Group.ListObjects = func(_ context.Context, of *apiserver.Scope, _ metav1.ListOptions, _ bool) (list apiserver.ObjectList, err error) {
		version, items := s.list(of)
		body, _ := json.Marshal(items)
		list.Metadata.ResourceVersion = version
		return list, json.Unmarshal(body, &list.Items)
	}
}

// openGate requires of later reads that they show each write which no longer holds back a reconcile.
func (s *story) openGate() {
	s.gated = slices.DeleteFunc(s.gated, func(each gatedWrite) bool {
		if slices.ContainsFunc(each.rows, func(row *Row) bool { return row.state() < writeShown }) {
			return false
		}
		s.note("released the write at %d", each.version)
		for _, name := range each.names {
			// If the request named no object, one that has come and gone unseen may still pass through the cache.
			mayPass := each.isNameless && s.describeShown(name) == "nothing" && slices.ContainsFunc(s.states[each.version:], func(state map[string]*corev1.ConfigMap) bool {
				return state[name] == nil || s.followed.informer.Scope.Load().Matches(state[name]) == apiserver.NoMatch
			})
			if !mayPass {
				s.floors[name] = max(s.floors[name], each.version)
			}
		}
		return true
	})
}

// get and listCached read as controller-runtime's cache would.
func (s *story) get(name string, into *corev1.ConfigMap) error {
	return s.followed.tracker.Get(context.Background(), types.NamespacedName{Name: name}, into, func(object apiserver.Object) error {
		item, exists, _ := s.followed.stored().GetByKey(name)
		if !exists {
			return apierrors.NewNotFound(schema.GroupResource{}, name)
		}
		item.(*corev1.ConfigMap).DeepCopyInto(object.(*corev1.ConfigMap))
		return nil
	})
}

func (s *story) listCached(into *corev1.ConfigMapList) error {
	return s.followed.tracker.List(context.Background(), into, func() ListOptions { return ListOptions{} }, func(int) error {
		for _, item := range s.followed.stored().List() {
			into.Items = append(into.Items, *item.(*corev1.ConfigMap).DeepCopy())
		}
		return nil
	})
}

func (s *story) describeShown(name string) string {
	object := &corev1.ConfigMap{}
	if s.get(name, object) != nil {
		return "nothing"
	}
	return describe(object)
}

// watch takes the next change.
func (s *story) watch() {
	if s.watched == s.head() {
		return
	}
	s.watched++
	version := s.watched
	for _, name := range storyNames {
		before, after := s.selected(version-1, name), s.selected(version, name)
		if before == after {
			continue
		}
		if s.losesEvents && s.random.IntN(6) == 0 {
			s.note("lose %s at %d", name, version)
			continue
		}
		s.note("watch %s at %d", name, version)
		kind, object := watch.Modified, after
		if after == nil {
			kind, object = watch.Deleted, before.DeepCopy()
			object.ResourceVersion = strconv.Itoa(version)
		}
		s.followed.overlay.NoteEvent(kind, object, s.followed.informer.Scope.Load(), false)
		s.queued = append(s.queued, func() { s.store(name, version, after, object) })
	}
	s.queued = append(s.queued, func() { s.followed.stored().version = version })
}

// store puts the object into the store, or removes the last one if that is nil.
func (s *story) store(name string, version int, object, last *corev1.ConfigMap) {
	s.note("store %s at %d: %s", name, version, describe(object))
	// A handler may start a reconcile at once, and no further event would make up for an older read.
	s.floors[name] = max(s.floors[name], version)
	if object != nil {
		s.followed.put(object)
		s.unhandled = append(s.unhandled, func() { s.followed.NoteStored(object) })
	} else if err := s.followed.stored().Delete(last); err == nil {
		s.unhandled = append(s.unhandled, func() { s.followed.informer.NoteRemoval(last) })
	}
}

// relist may get any state from the watch's version on, and so one from before the latest writes.
func (s *story) relist() {
	s.watched += s.random.IntN(s.head() - s.watched + 1)
	version := s.watched
	s.note("list at %d", version)
	page := &corev1.ConfigMapList{ListMeta: metav1.ListMeta{ResourceVersion: strconv.Itoa(version)}}
	for _, name := range storyNames {
		object := s.selected(version, name)
		if object != nil {
			page.Items = append(page.Items, *object)
		}
		s.queued = append(s.queued, func() {
			if last, _ := s.followed.informer.Get(name).(*corev1.ConfigMap); object != nil || last != nil {
				s.store(name, version, object, last)
			}
		})
	}
	s.queued = append(s.queued, func() { s.followed.stored().version = version })
	s.followed.overlay.BeginList(metav1.ListOptions{ResourceVersion: "1"}, clock.Now())
	s.followed.overlay.NotePage(page)
}

func (s *story) poll() {
	for _, key := range append([]string{""}, storyNames...) {
		s.followed.check(key, 0)
	}
}

// read requires that each name shows a state of the API server, from no earlier than the last write or read.
func (s *story) read() {
	s.openGate()
	list := &corev1.ConfigMapList{}
	if err := s.listCached(list); err != nil {
		s.Fatal(err)
	}
	for _, name := range storyNames {
		shown, listed := s.describeShown(name), []string{}
		for _, item := range list.Items {
			if item.Name == name {
				listed = append(listed, describe(&item))
			}
		}
		if strings.Join(listed, " and ") != strings.TrimPrefix(shown, "nothing") {
			s.fail("Get returns %s for %s, but List %v", shown, name, listed)
		}
		// A real read would be waiting now.
		if slices.ContainsFunc(s.awaited, func(each awaitedWrite) bool { return each.name == name && each.version > s.floors[name] }) {
			continue
		}
		version := s.floors[name]
		for version <= s.head() && describe(s.selected(version, name)) != shown {
			version++
		}
		if version > s.head() {
			s.fail("%s is %s, which the API server hasn't held since version %d", name, shown, s.floors[name])
		}
		s.floors[name] = version
	}
}

func describe(object runtime.Object) string {
	if stored, ok := object.(*corev1.ConfigMap); ok && stored != nil {
		return fmt.Sprint(stored.UID, "@", stored.ResourceVersion, stored.Labels, stored.Finalizers, isTerminating(stored))
	}
	return "nothing"
}

func (s *story) note(format string, values ...any) {
	s.steps = append(s.steps, fmt.Sprintf(format, values...))
}

func (s *story) fail(format string, values ...any) {
	s.Fatalf("%s\n%s", fmt.Sprintf(format, values...), strings.Join(s.steps, "\n"))
}

// runOne takes a step out of the slice, if it has any.
func runOne(steps *[]func(), index int) {
	if len(*steps) > 0 {
		step := (*steps)[index%len(*steps)]
		*steps = slices.Delete(*steps, index%len(*steps), index%len(*steps)+1)
		step()
	}
}

func playStory(t *testing.T, seed uint64) {
	followed := overlaidTable()
	if seed%2 == 0 {
		followed.informer.Scope.Load().Labels = labels.Everything()
	}
	// The story sends the lookups itself.
	followed.tracker.Limits.Event, followed.tracker.Limits.Doubt = time.Hour, time.Hour
	healing.AllInformers.Add(followed.informer)
	defer healing.AllInformers.Remove(followed.informer)
	s := &story{
		T: t, random: rand.New(rand.NewPCG(seed, 0)), followed: followed, losesEvents: seed%4 > 1, watched: 1,
		states: []map[string]*corev1.ConfigMap{{}, {}}, floors: map[string]int{}, steps: []string{fmt.Sprint("seed ", seed)},
	}
	actions := []func(){
		func() { s.write(true) },
		func() { s.write(false) },
		func() { runOne(&s.responses, s.random.IntN(10)) },
		s.watch,
		func() { runOne(&s.queued, 0) },
		func() { runOne(&s.unhandled, 0) },
		s.poll,
		s.relist,
		s.writeBlindly,
	}
	// Each story has its own pace for each action, so that some have a stalled watch and others slow responses.
	weighted := slices.Clone(actions)
	for index, most := range []int{4, 3, 8, 10, 20, 10, 3, 1, 4} {
		weighted = append(weighted, slices.Repeat(actions[index:index+1], s.random.IntN(most))...)
	}
	step := func() {
		weighted[s.random.IntN(len(weighted))]()
		s.read()
	}
	s.onList = func() {
		for range s.random.IntN(8) {
			step()
		}
	}
	s.serveLookups()
	for range 150 {
		if step(); s.random.IntN(6) == 0 {
			s.lookUp()
		}
	}

	for len(s.responses) > 0 {
		runOne(&s.responses, 0)
	}
	s.watched = s.head()
	s.relist()
	for len(s.queued)+len(s.unhandled) > 0 {
		runOne(&s.queued, 0)
		runOne(&s.unhandled, 0)
	}
	s.onList = func() {}
	for range len(s.gated) {
		s.lookUp()
	}
	s.poll()
	if s.openGate(); len(s.gated) > 0 {
		s.fail("the cache has caught up, but the write at %d still holds its object", s.gated[0].version)
	}
	for key := range followed.overlay.snapshot() {
		followed.endWaits(key, 0, time.Now().Add(goneHolds))
	}
	if left := followed.overlay.snapshot(); len(left) > 0 || followed.overlay.bytes != 0 || len(followed.overlay.flights) > 0 {
		s.fail("the cache has caught up, but the overlay has %+v", left)
	}
}

// STALEWATCH_TRIALS=full plays 10,000 stories.
func TestAReadShowsARealStateFromAfterEveryWriteAndEarlierRead(t *testing.T) {
	stories := uint64(200)
	if os.Getenv("STALEWATCH_TRIALS") == "full" {
		stories = 10_000
	}
	for seed := range stories {
		playStory(t, seed)
	}
}
