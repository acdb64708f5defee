package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.opentelemetry.io/otel/trace"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

const correctedMetric = "stalewatch_corrected_reads_total"

// names lists from the cache, and marks each terminating object with a dagger.
func (o *operator) names(ctx context.Context, list client.ObjectList, options ...client.ListOption) string {
	o.Helper()
	// With several namespaces, controller-runtime 0.20 appends to what the list already has.
	o.Must(meta.SetList(list, nil))
	o.Must(o.manager.GetCache().List(ctx, list, options...))
	var names []string
	o.Must(meta.EachListItem(list, func(item runtime.Object) error {
		object := item.(client.Object)
		names = append(names, object.GetName()+map[bool]string{true: "†"}[isBeingDeleted(object)])
		return nil
	}))
	slices.Sort(names)
	return strings.Join(names, " ")
}

func (o *operator) expectNames(expected string, list client.ObjectList, options ...client.ListOption) {
	o.Helper()
	if actual := o.names(context.Background(), list, options...); actual != expected {
		o.Errorf("a List with %v returns %q, expected %q", options, actual, expected)
	}
}

func (o *operator) expectNoWaits() {
	o.Helper()
	for _, each := range healing.AllInformers.List() {
		if each.Group.OfManager() == clusterOf(o.manager).Group && testkit.PointerAt[atomic.Int32](each.Writes, "awaitedCount").Load() > 0 {
			o.Errorf("reads of %+v have to wait", each.Scope.Load())
		}
	}
}

func (o *operator) expectEmptyOverlay() {
	o.Helper()
	o.Eventually("the overlay is empty", func() bool { return overlaidIn(o.informer()) == 0 })
}

func inTurn(sends ...func(context.Context, *operator) error) func(context.Context, *operator) error {
	return func(ctx context.Context, o *operator) (err error) {
		for _, send := range sends {
			err = errors.Join(err, send(ctx, o))
		}
		return err
	}
}

func TestAReadShowsAtOnce(t *testing.T) {
	onNode := func(name string, objects ...client.Object) setup {
		with := selecting(cache.Config{FieldSelector: fields.OneTermEqualSelector("spec.nodeName", name)}, objects...)
		with.cached = []client.Object{&corev1.Pod{}}
		return with
	}
	for name, each := range map[string]struct {
		setup
		send     func(context.Context, *operator) error
		expected string
	}{
		"a create":                      {setup{}, create(testkit.ConfigMap("a")), "a"},
		"a create in JSON":              {setup{}, create(unstructuredMap("a")), "a"},
		"no dry run":                    {setup{}, create(testkit.ConfigMap("a"), client.DryRunAll), ""},
		"no dry run of a delete":        {existing(testkit.ConfigMap("a")), remove(testkit.ConfigMap("a"), client.DryRunAll), "a"},
		"a delete":                      {existing(testkit.ConfigMap("a")), remove(testkit.ConfigMap("a")), ""},
		"a create and its delete":       {setup{}, inTurn(create(testkit.ConfigMap("a")), remove(testkit.ConfigMap("a"))), ""},
		"a name that is used again":     {existing(testkit.ConfigMap("a")), inTurn(remove(testkit.ConfigMap("a")), create(testkit.ConfigMap("a"))), "a"},
		"a terminating object":          {existing(guarded()), remove(testkit.ConfigMap("a")), "a†"},
		"the last finalizer":            {existing(guarded()), inTurn(remove(testkit.ConfigMap("a")), patch(`{"metadata":{"finalizers":null}}`)), ""},
		"a graceful delete":             {existing(scheduledPod()), remove(pod()), "a†"},
		"a forced delete":               {existing(scheduledPod()), remove(pod(), client.GracePeriodSeconds(0)), ""},
		"a selected object":             {selecting(gold), inTurn(create(testkit.ConfigMap("a", "gold")), create(testkit.ConfigMap("b"))), "a"},
		"a lost label":                  {selecting(gold, testkit.ConfigMap("a", "gold")), patch(`{"metadata":{"labels":null}}`), ""},
		"a gained label":                {selecting(gold, testkit.ConfigMap("a")), patch(`{"metadata":{"labels":{"gold":"yes"}}}`), "a"},
		"a selected field":              {onNode("node"), create(scheduledPod()), "a"},
		"no other value of a field":     {onNode("other"), create(scheduledPod()), ""},
		"no Pod without a node":         {onNode("node"), create(pod()), ""},
		"one of several namespaces":     {setup{cache: inNamespaces("default", "own")}, create(testkit.ConfigMap("a")), "a"},
		"a namespace beside all others": {setup{cache: inNamespaces(cache.AllNamespaces, "own")}, create(testkit.ConfigMap("a")), "a"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			each.limits = polling
			o := start(t, each.setup)
			object, list := client.Object(&corev1.ConfigMap{}), client.ObjectList(&corev1.ConfigMapList{})
			if len(each.cached) > 0 && strings.HasSuffix(fmt.Sprintf("%T", each.cached[0]), "Pod") {
				object, list = &corev1.Pod{}, &corev1.PodList{}
			}
			o.hold()
			o.Must(each.send(context.Background(), o))
			o.expectNoWaits()
			o.expectNames(each.expected, list, client.InNamespace(o.name))
			err := o.Get(context.Background(), client.ObjectKey{Name: "a"}, object)
			if isGone := each.expected == ""; apierrors.IsNotFound(err) != isGone || (object.GetName() == "") != isGone {
				t.Errorf("a Get returns %v and %v", object, err)
			}
			o.release()
			o.Eventually("the writes have arrived", func() bool { return o.informer().Lag(time.Now()).Missing == 0 })
			o.expectNames(each.expected, list, client.InNamespace(o.name))
		})
	}
}

func TestATerminatingNamespaceIsNotTakenForGone(t *testing.T) {
	t.Parallel()
	o := start(t, setup{cached: []client.Object{&corev1.Namespace{}}})
	o.hold()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.name}}
	o.Must(o.manager.GetClient().Delete(context.Background(), namespace))
	o.expectNoWaits()
	o.Must(o.manager.GetCache().Get(context.Background(), o.request(o.name).NamespacedName, namespace))
	if !isBeingDeleted(namespace) {
		t.Error("it isn't terminating")
	}
}

func TestAListAppliesItsOptionsToPendingWrites(t *testing.T) {
	t.Parallel()
	inTeam := func(name, team string, labels ...string) *corev1.ConfigMap {
		object := testkit.ConfigMap(name, labels...)
		object.Data = map[string]string{"team": team}
		return object
	}
	o := start(t, setup{existing: []client.Object{inTeam("moved", "old", "silver"), inTeam("kept", "old"), inTeam("gone", "old")}})
	ctx := context.Background()
	o.Must(o.manager.GetFieldIndexer().IndexField(ctx, &corev1.ConfigMap{}, "team", func(object client.Object) []string {
		return []string{object.(*corev1.ConfigMap).Data["team"]}
	}))
	o.hold()
	o.Must(errors.Join(o.Update(ctx, inTeam("moved", "new", "gold")), o.Create(ctx, inTeam("added", "new")), o.Delete(ctx, testkit.ConfigMap("gone"))))
	list := &corev1.ConfigMapList{}
	o.expectNames("added kept moved", list)
	o.expectNames("moved", list, client.HasLabels{"gold"})
	o.expectNames("", list, client.HasLabels{"silver"})
	o.expectNames("added moved", list, client.MatchingFields{"team": "new"})
	o.expectNames("moved", list, client.MatchingFields{"team": "new"}, client.HasLabels{"gold"})
	o.expectNames("kept", list, client.MatchingFields{"team": "old"}, client.Limit(1))
	if o.names(ctx, list, client.Limit(2)); len(list.Items) != 2 {
		t.Errorf("a limit of 2 gives %d objects", len(list.Items))
	}
	if o.List(ctx, list, client.MatchingFields{"unindexed": "a"}) == nil {
		t.Error("a field without an index is no error")
	}
	if stored := o.informer().Store().ListKeys(); len(stored) != 3 || slices.Contains(stored, o.name+"/added") {
		t.Errorf("the store has %v", stored)
	}
}

func TestAPendingWriteLooksLikeItsEventInEveryFormAndCache(t *testing.T) {
	t.Parallel()
	yes := true
	marks := func(item any) (any, error) {
		item.(client.Object).SetAnnotations(map[string]string{"transformed": "yes"})
		return item, nil
	}
	o := start(t, setup{cached: []client.Object{&corev1.ConfigMap{}, unstructuredMap(""), onlyMetadata()}, cache: selecting(cache.Config{Transform: marks}).cache})
	second, err := NewCache(o.manager, o.name+"-second", o.manager.GetConfig(), cache.Options{DefaultNamespaces: map[string]cache.Config{o.name: {}}, DefaultUnsafeDisableDeepCopy: &yes})
	o.Must(err)
	o.startSecond(second, nil)
	ctx, key := context.Background(), o.request("a").NamespacedName
	kind := corev1.SchemeGroupVersion.WithKind("ConfigMapList")
	readAll := func() (all []runtime.Object) {
		for _, object := range []client.Object{&corev1.ConfigMap{}, unstructuredMap(""), onlyMetadata()} {
			o.Must(o.manager.GetCache().Get(ctx, key, object))
			all = append(all, object.DeepCopyObject())
			object.GetLabels()["gold"] = "changed by the caller"
		}
		for _, list := range []client.ObjectList{&corev1.ConfigMapList{}, &unstructured.UnstructuredList{}, &metav1.PartialObjectMetadataList{}} {
			list.GetObjectKind().SetGroupVersionKind(kind)
			o.Must(o.manager.GetCache().List(ctx, list))
			all = append(all, list)
		}
		return all
	}
	o.hold()
	written := unstructuredMap("a")
	written.SetLabels(map[string]string{"gold": "yes"})
	o.Must(o.Create(ctx, written))
	o.expectNoWaits()
	for range 2 {
		object := &corev1.ConfigMap{}
		if o.Must(second.Get(ctx, key, object)); object.Labels["gold"] != "yes" || object.Annotations != nil {
			t.Errorf("the further cache has %v", object)
		}
		object.Labels["gold"] = "changed by the caller"
	}
	pending := readAll()
	o.release()
	o.Eventually("all have arrived", func() bool {
		return !slices.ContainsFunc(healing.AllInformers.List(), func(each *healing.Informer) bool {
			return each.Group.Name == o.name && overlaidIn(each) > 0
		})
	})
	for index, arrived := range readAll() {
		if !reflect.DeepEqual(pending[index], arrived) {
			t.Errorf("the overlay gives\n%#v, but the cache\n%#v", pending[index], arrived)
		}
	}
}

func TestCorrectedReadsAreCountedAndTraced(t *testing.T) {
	t.Parallel()
	o := start(t, setup{})
	o.hold()
	var span trace.Span
	o.write(func(ctx context.Context) error {
		span = trace.SpanFromContext(ctx)
		err := o.createChild(ctx)
		o.names(ctx, &corev1.ConfigMapList{})
		o.names(ctx, &corev1.ConfigMapList{}, client.HasLabels{"other"})
		return errors.Join(err, o.Get(ctx, client.ObjectKey{Name: "child"}, &corev1.ConfigMap{}))
	})
	o.expectMetric(2, correctedMetric, "configmaps")
	o.expectMetric(-1, readWaitsMetric)
	if count := span.(*testkit.RecordedSpan).Value("stalewatch.corrected_reads"); count != "2" {
		t.Errorf("the span says %q", count)
	}
	o.release()
	o.expectEmptyOverlay()
}

func TestMeasureOnlyGetsPlainReads(t *testing.T) {
	t.Parallel()
	o := start(t, setup{measureOnly: true})
	o.hold()
	o.write(func(ctx context.Context) error {
		if err := o.createChild(ctx); err != nil || o.names(ctx, &corev1.ConfigMapList{}) != "" {
			return errors.Join(errors.New("the read is corrected"), err)
		}
		return nil
	})
	o.expectNames("child", &corev1.ConfigMapList{})
}

func TestAReadWithNothingPendingAllocatesNothingMore(t *testing.T) {
	o := start(t, setup{})
	o.write(o.createChild)
	o.expectEmptyOverlay()
	covered := &coveredCache{Cache: emptyCache{}, cluster: clusterOf(o.manager)}
	object, list := &corev1.ConfigMap{}, &corev1.ConfigMapList{}
	// The count is that of the whole process, so a busy moment elsewhere can add to it.
	o.Eventually("a Get and a List allocate nothing", func() bool {
		return testing.AllocsPerRun(1000, func() {
			_ = covered.Get(context.Background(), client.ObjectKey{Name: "a"}, object)
			_ = covered.List(context.Background(), list)
		}) == 0
	})
}

type emptyCache struct{ cache.Cache }

func (emptyCache) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return nil
}

func (emptyCache) List(context.Context, client.ObjectList, ...client.ListOption) error { return nil }
