package stalewatch

import (
	"context"
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"go.opentelemetry.io/otel/trace"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

const readWaitsMetric = "stalewatch_read_waits_total"

// keepFresh makes the missing writes look as if they had only just been sent, however slow the machine is.
func (o *operator) keepFresh() {
	for _, each := range healing.AllInformers.List() {
		if each.Group.OfManager() == clusterOf(o.manager).Group {
			eachRow(each, func(missing *ownwrites.Row) {
				*testkit.PointerAt[time.Time](missing, "since") = time.Now().Add(time.Hour)
			})
		}
	}
}

func isWaitedFor(row *ownwrites.Row) bool {
	return !testkit.FieldAt(row, "changed").IsNil()
}

// makeLate marks the cache as one that writes take too long to reach.
func (o *operator) makeLate() {
	testkit.PointerAt[atomic.Int64](o.informer().Writes, "readDelay.lateUntil").Store(math.MaxInt64)
}

// withValuesOf ends with one context, and has the values of another.
type withValuesOf struct {
	context.Context
	other context.Context
}

func (c withValuesOf) Value(key any) any { return c.other.Value(key) }

// waits says whether a read waits while events are held. Its context is canceled, so it gives up at once.
func (o *operator) waits(read func(context.Context) error) bool {
	o.Helper()
	o.keepFresh()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var result bool
	o.reconcileOther(func(inner context.Context) {
		before := o.metric(readWaitsMetric, "gave_up")
		_ = read(withValuesOf{ctx, inner})
		result = o.metric(readWaitsMetric, "gave_up") > before
	})
	return result
}

// reconcileOther runs as a reconcile of an object that the gate has no reason to hold back.
func (o *operator) reconcileOther(do func(context.Context)) {
	o.next <- func(ctx context.Context) (reconcile.Result, error) {
		do(ctx)
		return reconcile.Result{}, nil
	}
	if o.isSkipped("other") {
		o.Fatal("the reconcile was skipped")
	}
}

// withOwnInformers makes reads wait for every write, because no response tells what such an informer will store.
func withOwnInformers(options *manager.Options) {
	options.Cache.NewInformer = toolscache.NewSharedIndexInformer
}

func TestAReadWaitsIfTheResponseDoesNotTellTheResult(t *testing.T) {
	asMetadata := func(ctx context.Context, o *operator) error {
		object := onlyMetadata()
		object.Name = "a"
		return o.Patch(ctx, object, merge(`{"metadata":{"labels":{"a":"b"}}}`))
	}
	for name, each := range map[string]writeCase{
		"only metadata":                      {existing(testkit.ConfigMap("a")), asMetadata},
		"protobuf for an unstructured cache": {setup{cached: []client.Object{unstructuredMap("")}}, create(testkit.ConfigMap("a"))},
		"a transform that drops the UID":     {slimmed(existing(testkit.ConfigMap("a"))), remove(testkit.ConfigMap("a"))},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, each.setup)
			o.hold()
			o.Must(each.send(context.Background(), o))
			if !o.waits(func(ctx context.Context) error {
				return o.manager.GetCache().Get(ctx, o.request("a").NamespacedName, each.cached[0])
			}) {
				t.Error("the read doesn't wait")
			}
		})
	}
}

func TestAReadWaitsOnlyForWritesThatCouldChangeItsResult(t *testing.T) {
	t.Parallel()
	moved := testkit.ConfigMap("moved", "silver")
	moved.Data = map[string]string{"team": "old"}
	o := start(t, setup{existing: []client.Object{moved}, cached: []client.Object{&corev1.ConfigMap{}, &corev1.Secret{}}, options: withOwnInformers})
	o.Must(o.manager.GetFieldIndexer().IndexField(context.Background(), moved, "team", func(object client.Object) []string {
		return []string{object.(*corev1.ConfigMap).Data["team"]}
	}))
	o.hold()
	moved.Labels = map[string]string{"gold": "yes"}
	moved.Data["team"] = "new"
	o.Must(o.Update(context.Background(), moved))

	reader := o.manager.GetClient()
	get := func(name string, into client.Object) func(context.Context) error {
		return func(ctx context.Context) error { return reader.Get(ctx, o.request(name).NamespacedName, into) }
	}
	list := func(options ...client.ListOption) func(context.Context) error {
		return func(ctx context.Context) error { return reader.List(ctx, &corev1.ConfigMapList{}, options...) }
	}
	for name, each := range map[string]struct {
		read     func(context.Context) error
		expected bool
	}{
		"the object":          {get("moved", &corev1.ConfigMap{}), true},
		"another object":      {get("other", &corev1.ConfigMap{}), false},
		"another type":        {get("moved", &corev1.Secret{}), false},
		"all objects":         {list(), true},
		"its namespace":       {list(client.InNamespace(o.name)), true},
		"another namespace":   {list(client.InNamespace("default")), false},
		"its new label":       {list(client.HasLabels{"gold"}), true},
		"its old label":       {list(client.HasLabels{"silver"}), true},
		"another label":       {list(client.HasLabels{"bronze"}), false},
		"its new index value": {list(client.MatchingFields{"team": "new"}), true},
		"its old index value": {list(client.MatchingFields{"team": "old"}), true},
		"another index value": {list(client.MatchingFields{"team": "other"}), false},
	} {
		if actual := o.waits(each.read); actual != each.expected {
			t.Errorf("a read of %s waits: %v", name, actual)
		}
	}
}

func TestAReadWaitsInEveryFormAndCache(t *testing.T) {
	t.Parallel()
	forms := []client.Object{&corev1.ConfigMap{}, unstructuredMap(""), onlyMetadata()}
	o := start(t, setup{cached: forms, options: withOwnInformers, cache: func(namespace string) cache.Options {
		return cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: gold, "default": gold}}
	}})
	second, err := NewCache(o.manager, o.name+"-second", o.manager.GetConfig(), cache.Options{DefaultNamespaces: map[string]cache.Config{o.name: {}}, NewInformer: toolscache.NewSharedIndexInformer})
	o.Must(err)
	o.startSecond(second, nil)
	o.hold()
	o.Must(o.Create(context.Background(), testkit.ConfigMap("unselected")))
	if o.waits(func(ctx context.Context) error { return o.List(ctx, &corev1.ConfigMapList{}) }) {
		t.Error("a read waits for an object outside its cache")
	}
	o.Must(o.Create(context.Background(), testkit.ConfigMap("a", "gold")))
	key := o.request("a").NamespacedName
	kind := corev1.SchemeGroupVersion.WithKind("ConfigMapList")
	unstructuredList, metadataList := &unstructured.UnstructuredList{}, &metav1.PartialObjectMetadataList{}
	unstructuredList.SetGroupVersionKind(kind)
	metadataList.SetGroupVersionKind(kind)
	own := o.manager.GetCache()
	for name, read := range map[string]func(context.Context) error{
		"unstructured":      func(ctx context.Context) error { return own.Get(ctx, key, unstructuredMap("")) },
		"metadata":          func(ctx context.Context) error { return own.Get(ctx, key, onlyMetadata()) },
		"unstructured list": func(ctx context.Context) error { return own.List(ctx, unstructuredList) },
		"metadata list":     func(ctx context.Context) error { return own.List(ctx, metadataList) },
		"further cache":     func(ctx context.Context) error { return second.Get(ctx, key, &corev1.ConfigMap{}) },
	} {
		if !o.waits(read) {
			t.Errorf("%s: the read doesn't wait", name)
		}
	}
}

func TestAWaitingReadEndsWithTheEventAndHasASpan(t *testing.T) {
	t.Parallel()
	o := start(t, setup{options: withOwnInformers})
	o.hold()
	o.Must(o.Create(context.Background(), testkit.ConfigMap("a")))
	o.keepFresh()
	followed := o.informer()
	go func() {
		o.Eventually("the read waits", func() bool {
			return hasRow(followed, isWaitedFor)
		})
		o.release()
	}()
	o.reconcileOther(func(ctx context.Context) {
		// A busy machine must not use up the limit.
		ownwrites.RunFrom(ctx).ReadWait.Store(int64(-testkit.Patience))
		if err := o.Get(ctx, o.request("a").NamespacedName, &corev1.ConfigMap{}); err != nil {
			t.Error(err)
		}
		testkit.Spans.Mu.Lock()
		defer testkit.Spans.Mu.Unlock()
		own := trace.SpanFromContext(ctx)
		if !slices.ContainsFunc(testkit.Spans.Started, func(span *testkit.RecordedSpan) bool {
			return span.Root == own && span.Name == "wait for configmaps" && span.HasEnded
		}) {
			t.Error("the wait has no span")
		}
	})
	o.expectMetric(1, readWaitsMetric, "caught_up")
	o.expectMetric(0, "stale_sync_skips_total")
}

func TestReadsShareTheLimitOfTheirReconcileAndSkipALateCache(t *testing.T) {
	t.Parallel()
	o := start(t, setup{options: withOwnInformers})
	o.hold()
	o.Must(o.Create(context.Background(), testkit.ConfigMap("a")))
	o.keepFresh()
	read := func(ctx context.Context) { _ = o.Get(ctx, o.request("a").NamespacedName, &corev1.ConfigMap{}) }
	o.reconcileOther(func(ctx context.Context) {
		read(ctx)
		if waited := time.Duration(testkit.PointerAt[atomic.Int64](ownwrites.RunFrom(ctx), "readWait").Load()); waited < 2*time.Second {
			t.Errorf("the reconcile has used only %v", waited)
		}
	})
	o.expectMetric(1, readWaitsMetric, "gave_up")

	o.makeLate()
	o.reconcileOther(read)
	o.expectMetric(1, readWaitsMetric, "cache_late")
}

func TestNoReadWaitsIfThatIsTurnedOff(t *testing.T) {
	t.Parallel()
	for _, with := range []setup{{settings: Settings{DisableReadWait: true}}, {measureOnly: true}} {
		with.options = withOwnInformers
		o := start(t, with)
		o.hold()
		o.Must(o.Create(context.Background(), testkit.ConfigMap("a")))
		if o.waits(func(ctx context.Context) error { return o.List(ctx, &corev1.ConfigMapList{}) }) {
			t.Errorf("a read waits with %+v", with)
		}
	}
}

func TestAMappingFunctionDoesNotWait(t *testing.T) {
	t.Parallel()
	o := start(t, setup{existing: []client.Object{secret("a"), testkit.ConfigMap("a")}})
	secrets, err := o.manager.GetCache().GetInformer(context.Background(), &corev1.Secret{})
	o.Must(err)
	o.Eventually("the Secrets have synced", secrets.HasSynced)
	o.hold()
	o.Must(o.DeleteAllOf(context.Background(), &corev1.ConfigMap{}))
	o.keepFresh()
	read := make(chan error, 1)
	mapper := handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, _ client.Object) []reconcile.Request {
		read <- o.List(ctx, &corev1.ConfigMapList{})
		return nil
	})
	o.Must(source.Kind[client.Object](o.manager.GetCache(), &corev1.Secret{}, mapper).Start(context.Background(), o.queue))
	o.Must(testkit.Receive(t, read))
	if hasRow(o.informer(), isWaitedFor) {
		t.Error("the mapping function has waited")
	}
}
