package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

var (
	pattern = flag.String("pattern", "list-by-owner", "what each reconcile of the throughput trial does")
	workers = flag.Int("workers", 4, "number of concurrent reconciles in the throughput trial")
)

const (
	// warmUp lets the first late events arrive, except at the longest delay.
	warmUp   = 2 * time.Second
	measured = 5 * time.Second
	owners   = 5000
	// parents is the number of objects that exist from the start.
	parents = 20
	// externalCall stands for the part of a reconcile that isn't Kubernetes, so that the API server isn't the limit.
	externalCall = 50 * time.Millisecond
)

type pace struct {
	PerSecond float64 `json:"perSecond"`
	// Stale counts the reads that lacked a write which was complete when they began.
	Stale int64 `json:"stale"`
}

// busy is a controller that always has work. Its requests are named by numbers.
type busy struct {
	client.Client
	created, stale atomic.Int64

	mu sync.Mutex
	// written has the last version that a patch of each parent has returned.
	written [parents]int
}

func (b *busy) reconcile(ctx context.Context, owner int) {
	byOwner := client.MatchingFields{"owner": strconv.Itoa(owner)}
	switch *pattern {
	case "list-by-owner":
		b.list(ctx, 0, byOwner)
		b.createChild(ctx, owner)
	case "refetch":
		b.patch(ctx, owner%parents)
		b.get(ctx, owner%parents)
	case "list-all":
		b.list(ctx, b.created.Load(), client.HasLabels{"app"})
		b.createChild(ctx, owner)
	case "own-children":
		b.createChild(ctx, owner)
		b.list(ctx, 1, byOwner)
	case "shared-parent":
		b.get(ctx, 0)
		b.patch(ctx, 0)
	case "same-objects", "every-second":
		b.get(ctx, owner)
		b.patch(ctx, owner)
	default:
		log.Fatal("unknown pattern ", *pattern)
	}
}

func (b *busy) createChild(ctx context.Context, owner int) {
	child := typed(fmt.Sprint("child-", owner)).(*corev1.ConfigMap)
	child.Data = map[string]string{"owner": strconv.Itoa(owner)}
	must(b.Create(ctx, child))
	b.created.Add(1)
}

func (b *busy) list(ctx context.Context, atLeast int64, selector client.ListOption) {
	children := &corev1.ConfigMapList{}
	must(b.List(ctx, children, client.InNamespace(*namespace), selector))
	if int64(len(children.Items)) < atLeast {
		b.stale.Add(1)
	}
}

func (b *busy) patch(ctx context.Context, index int) {
	object := parent(index)
	change := fmt.Appendf(nil, `{"data":{"at":"%d"}}`, time.Now().UnixNano())
	must(b.Patch(ctx, object, client.RawPatch(types.MergePatchType, change)))
	b.mu.Lock()
	defer b.mu.Unlock()
	b.written[index] = max(b.written[index], versionOf(object))
}

func (b *busy) get(ctx context.Context, index int) {
	b.mu.Lock()
	written := b.written[index]
	b.mu.Unlock()
	object := parent(index)
	must(b.Get(ctx, client.ObjectKeyFromObject(object), object))
	if versionOf(object) < written {
		b.stale.Add(1)
	}
}

func parent(index int) *corev1.ConfigMap {
	return configMap(fmt.Sprint("parent-", index))
}

func versionOf(object client.Object) int {
	version, err := strconv.Atoi(object.GetResourceVersion())
	must(err)
	return version
}

// measureThroughput reconciles each request once, so that the gate holds none back. Only same-objects and
// every-second come back to the same few.
func measureThroughput(ctx context.Context) pace {
	mgr := newManager(func(*ctrl.Options) {})
	direct, err := client.New(ctrl.GetConfigOrDie(), client.Options{})
	must(err)
	for index := range parents {
		must(direct.Create(ctx, parent(index)))
	}
	must(mgr.GetFieldIndexer().IndexField(ctx, &corev1.ConfigMap{}, "owner", func(object client.Object) []string {
		return []string{object.(*corev1.ConfigMap).Data["owner"]}
	}))
	requests, result := owners, reconcile.Result{}
	switch *pattern {
	case "same-objects":
		requests, result.RequeueAfter = parents, time.Millisecond
	case "every-second":
		requests, result.RequeueAfter = parents, time.Second
	}
	building := ctrl.NewControllerManagedBy(mgr).WatchesRawSource(source.Func(
		func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			for index := range requests {
				queue.Add(reconcile.Request{NamespacedName: client.ObjectKey{Name: strconv.Itoa(index)}})
			}
			return nil
		}))
	controller := &busy{Client: mgr.GetClient()}
	started := make(chan struct{})
	start := sync.OnceFunc(func() { close(started) })
	var reconciles atomic.Int64
	complete(mgr, "busy", building, *workers, func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		start()
		owner, err := strconv.Atoi(req.Name)
		controller.reconcile(ctx, owner)
		time.Sleep(externalCall)
		reconciles.Add(1)
		return result, err
	})
	go func() { must(mgr.Start(ctx)) }()
	<-started
	time.Sleep(warmUp)
	before := reconciles.Load()
	time.Sleep(measured)
	return pace{PerSecond: float64(reconciles.Load()-before) / measured.Seconds(), Stale: controller.stale.Load()}
}
