package stalewatch

import (
	"context"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// backdate makes the attempts for the operator's missing types look like they began long ago. It returns their number.
func (o *operator) backdate() (count int) {
	defer testkit.LockOf(&healing.AwaitedTypes)()
	all := testkit.FieldAt(&healing.AwaitedTypes, "attempts")
	for key, each := range all.Seq2() {
		if key.FieldByName("cache").String() == o.name {
			changed := reflect.New(each.Type())
			changed.Elem().Set(each)
			*testkit.PointerAt[time.Time](changed.Interface(), "firstAt") = time.Now().Add(-cachestate.StalledAfter)
			all.SetMapIndex(key, changed.Elem())
			count++
		}
	}
	return count
}

func TestAMissingTypeIsReportedOnlyWhileAControllerWaitsForIt(t *testing.T) {
	t.Parallel()
	o := start(t, setup{})
	missing := unstructuredMap("a")
	missing.SetAPIVersion("missing.example.com/v1")
	missing.SetKind("Gizmo")
	o.write(func(ctx context.Context) error {
		_, informerErr := o.manager.GetCache().GetInformer(ctx, missing)
		readErr := o.manager.GetCache().Get(context.Background(), client.ObjectKeyFromObject(missing), missing)
		if !meta.IsNoMatchError(informerErr) || !meta.IsNoMatchError(readErr) || o.backdate() > 0 {
			t.Error("a probe counts as a wait:", informerErr, readErr)
		}
		return nil
	})

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	o.Must(source.Kind[client.Object](o.manager.GetCache(), missing, &handler.EnqueueRequestForObject{}).Start(ctx, o.queue))
	o.expectMetric(-1, "stalewatch_own_cache_stale_info")
	o.Eventually("the source has asked", func() bool { return o.backdate() > 0 })
	o.expectMetric(1, "stalewatch_own_cache_stale_info", "gizmos", cachestate.StateNeverSynced, cachestate.ReasonNotServed)
	cancel()
	o.expectMetric(-1, "stalewatch_own_cache_stale_info")
}

func TestATypeInDisableForDelaysNothingUntilItIsReadFromTheCache(t *testing.T) {
	t.Parallel()
	o := start(t, setup{options: func(options *manager.Options) {
		options.Client.Cache = &client.CacheOptions{DisableFor: []client.Object{&corev1.ConfigMap{}}}
	}})
	o.Must(o.List(context.Background(), &corev1.ConfigMapList{}))
	o.hold()
	o.write(o.createChild)
	o.expectSkip(false)
	if o.informer().Lag(time.Now()).Missing == 0 {
		t.Error("the late watch goes unnoticed")
	}
	o.Must(o.manager.GetCache().List(context.Background(), &corev1.ConfigMapList{}))
	o.write(func(ctx context.Context) error { return o.Create(ctx, testkit.ConfigMap("second")) })
	o.expectSkip(true)
}

func TestAProgramsOwnCacheKeepsItsType(t *testing.T) {
	type ownCache struct{ cache.Cache }
	o := start(t, setup{options: func(options *manager.Options) {
		options.NewCache = func(config *rest.Config, options cache.Options) (cache.Cache, error) {
			created, err := cache.New(config, options)
			return &ownCache{created}, err
		}
	}})
	if _, isOwn := o.manager.GetCache().(*ownCache); !isOwn {
		t.Errorf("the cache is a %T", o.manager.GetCache())
	}
}

func TestAFurtherCacheStillRunsInAStandby(t *testing.T) {
	o := start(t, setup{})
	further, err := NewCache(o.manager, o.name+"-standby", o.manager.GetConfig(), cache.Options{})
	o.Must(err)
	if runnable, isKnown := further.(manager.LeaderElectionRunnable); !isKnown || runnable.NeedLeaderElection() {
		t.Error("the manager would only start it in the leader")
	}
}
