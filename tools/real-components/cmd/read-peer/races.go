package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

const (
	tries = 10
	// readLimit is when a read counts as blocked.
	readLimit = 10 * time.Second
)

// place is where a write or a read happens: in the reconcile of an object, or outside any if controller is empty.
type place struct{ controller, object string }

// race creates a ConfigMap in one place, and then reads it from the cache in another.
type race struct {
	write, read place
	// inOne makes both happen in the same reconcile.
	inOne   bool
	options func(*ctrl.Options)
	// written and wanted default to typed objects.
	written, wanted func(name string) client.Object
	// isUnselected makes the read a List that must return, although the cache never gets the object.
	isUnselected bool
}

type outcome struct {
	Stale   int `json:"stale"`
	Blocked int `json:"blocked"`
}

func typed(name string) client.Object {
	object := configMap(name)
	object.Labels = map[string]string{"app": "mine"}
	return object
}

func inForm[form client.Object](empty func() form) func(string) client.Object {
	return func(name string) client.Object {
		object := empty()
		object.GetObjectKind().SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
		object.SetNamespace(*namespace)
		object.SetName(name)
		return object
	}
}

func allRaces() map[string]race {
	first := place{"first", "a"}
	asUnstructured := inForm(func() *unstructured.Unstructured { return &unstructured.Unstructured{} })
	asMetadata := inForm(func() *metav1.PartialObjectMetadata { return &metav1.PartialObjectMetadata{} })
	selecting := func(options *ctrl.Options) {
		options.Cache.DefaultLabelSelector = labels.SelectorFromSet(labels.Set{"app": "mine"})
	}
	inTwo := func(options *ctrl.Options) { options.Cache.DefaultNamespaces[metav1.NamespaceSystem] = cache.Config{} }
	unlabeled := func(name string) client.Object { return configMap(name) }
	return map[string]race{
		"next-reconcile":    {write: first, read: first},
		"same-reconcile":    {write: first, inOne: true},
		"other-object":      {write: first, read: place{"first", "b"}},
		"other-controller":  {write: first, read: place{"second", "a"}},
		"outside-reconcile": {},
		"selector":          {options: selecting},
		"unselected":        {options: selecting, written: unlabeled, isUnselected: true},
		"namespaces":        {options: inTwo},
		"unstructured":      {written: asUnstructured, wanted: asUnstructured},
		"metadata":          {wanted: asMetadata},
	}
}

func runRaces(ctx context.Context) map[string]outcome {
	var mu sync.Mutex
	var running sync.WaitGroup
	outcomes := map[string]outcome{}
	for name, each := range allRaces() {
		running.Go(func() {
			result := each.run(ctx, name)
			mu.Lock()
			defer mu.Unlock()
			outcomes[name] = result
		})
	}
	running.Wait()
	return outcomes
}

// drive returns a function that runs some work as a reconcile of the object, and waits for it.
func drive(mgr ctrl.Manager, name string) func(object string, work func(context.Context)) {
	queues := make(chan workqueue.TypedRateLimitingInterface[reconcile.Request], 1)
	queue := sync.OnceValue(func() workqueue.TypedRateLimitingInterface[reconcile.Request] { return <-queues })
	next := make(chan func(context.Context))
	ended := make(chan struct{})
	building := ctrl.NewControllerManagedBy(mgr).WatchesRawSource(source.Func(
		func(_ context.Context, started workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			queues <- started
			return nil
		}))
	complete(mgr, name, building, 1, func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
		(<-next)(ctx)
		ended <- struct{}{}
		return reconcile.Result{}, nil
	})
	return func(object string, work func(context.Context)) {
		queue().Add(reconcile.Request{NamespacedName: client.ObjectKey{Name: object}})
		next <- work
		<-ended
	}
}

func (r race) run(ctx context.Context, name string) (result outcome) {
	if r.options == nil {
		r.options = func(*ctrl.Options) {}
	}
	if r.written == nil {
		r.written = typed
	}
	if r.wanted == nil {
		r.wanted = typed
	}
	mgr := newManager(r.options)
	controllers := map[string]func(string, func(context.Context)){
		"":       func(_ string, work func(context.Context)) { work(ctx) },
		"first":  drive(mgr, "first"),
		"second": drive(mgr, "second"),
	}
	_, err := mgr.GetCache().GetInformer(ctx, r.wanted(""))
	must(err)
	go func() { must(mgr.Start(ctx)) }()
	mgr.GetCache().WaitForCacheSync(ctx)
	for try := range tries {
		object := fmt.Sprint(name, "-", try)
		read := func(ctx context.Context) { r.check(ctx, mgr.GetClient(), object, &result) }
		controllers[r.write.controller](r.write.object, func(ctx context.Context) {
			must(mgr.GetClient().Create(ctx, r.written(object)))
			if r.inOne {
				read(ctx)
			}
		})
		if !r.inOne {
			controllers[r.read.controller](r.read.object, read)
		}
	}
	return result
}

func (r race) check(ctx context.Context, reader client.Reader, name string, result *outcome) {
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	var err error
	if r.isUnselected {
		err = reader.List(ctx, &corev1.ConfigMapList{})
	} else {
		err = reader.Get(ctx, client.ObjectKey{Namespace: *namespace, Name: name}, r.wanted(""))
	}
	switch {
	case ctx.Err() != nil:
		result.Blocked++
	case apierrors.IsNotFound(err):
		result.Stale++
	default:
		must(err)
	}
}
