package stalewatch

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

type writeCase struct {
	setup
	send func(context.Context, *operator) error
}

func existing(objects ...client.Object) setup {
	return setup{existing: objects, cached: []client.Object{objects[0].DeepCopyObject().(client.Object)}}
}

func pod() *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "main"}}}}
}

func replicaSet() *appsv1.ReplicaSet {
	selected := map[string]string{"app": "a"}
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: selected}, Spec: pod().Spec}
	return &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: appsv1.ReplicaSetSpec{Selector: &metav1.LabelSelector{MatchLabels: selected}, Template: template}}
}

func guarded() *corev1.ConfigMap {
	object := testkit.ConfigMap("a")
	object.Finalizers = []string{"example.com/guard"}
	return object
}

func unstructuredMap(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name}}}
}

func onlyMetadata() *metav1.PartialObjectMetadata {
	return &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}}
}

func merge(body string) client.Patch {
	return client.RawPatch(types.MergePatchType, []byte(body))
}

func selecting(config cache.Config, objects ...client.Object) setup {
	return setup{existing: objects, cache: func(namespace string) cache.Options {
		return cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: config}}
	}}
}

func inNamespaces(others ...string) func(string) cache.Options {
	return func(namespace string) cache.Options {
		options := cache.Options{DefaultNamespaces: map[string]cache.Config{}}
		for _, other := range others {
			if other == "own" {
				other = namespace
			}
			options.DefaultNamespaces[other] = cache.Config{}
		}
		return options
	}
}

var gold = cache.Config{LabelSelector: labels.SelectorFromSet(labels.Set{"gold": "yes"})}

func scheduledPod() *corev1.Pod {
	scheduled := pod()
	scheduled.Spec.NodeName = "node"
	return scheduled
}

// slimmed adds a transform that drops the UID and the time of deletion.
func slimmed(with setup) setup {
	with.cache = selecting(cache.Config{Transform: func(item any) (any, error) {
		if object, ok := item.(client.Object); ok {
			object.SetUID("")
			object.SetDeletionTimestamp(nil)
		}
		return item, nil
	}}).cache
	return with
}

func selectingInNewInformer() setup {
	return setup{options: func(options *manager.Options) {
		options.Cache.NewInformer = func(all toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
			return toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
				ListFunc: func(options metav1.ListOptions) (runtime.Object, error) {
					options.LabelSelector = "gold"
					return all.List(options)
				},
				WatchFunc: func(options metav1.ListOptions) (watch.Interface, error) {
					options.LabelSelector = "gold"
					return all.Watch(options)
				},
			}, example, resync, indexers)
		}
	}}
}

// rerouting sends some requests to another name of the API server.
func rerouting(isRerouted func(*http.Request) bool) setup {
	return setup{wrap: func(next http.RoundTripper) http.RoundTripper {
		return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
			if isRerouted(request) {
				request = request.Clone(request.Context())
				request.URL.Host = "localhost:" + request.URL.Port()
			}
			return next.RoundTrip(request)
		})
	}}
}

func create(object client.Object, options ...client.CreateOption) func(context.Context, *operator) error {
	return func(ctx context.Context, o *operator) error {
		return o.Create(ctx, object.DeepCopyObject().(client.Object), options...)
	}
}

func remove(object client.Object, options ...client.DeleteOption) func(context.Context, *operator) error {
	return func(ctx context.Context, o *operator) error { return o.Delete(ctx, object, options...) }
}

func patch(body string) func(context.Context, *operator) error {
	return func(ctx context.Context, o *operator) error { return o.Patch(ctx, testkit.ConfigMap("a"), merge(body)) }
}

func evict(options *metav1.DeleteOptions) func(context.Context, *operator) error {
	return func(ctx context.Context, o *operator) error {
		return o.SubResource("eviction").Create(ctx, pod(), &policyv1.Eviction{DeleteOptions: options})
	}
}

func TestAReconcileWaitsFor(t *testing.T) {
	for name, each := range map[string]writeCase{
		"a create":                  {setup{}, create(testkit.ConfigMap("a"))},
		"a generated name":          {setup{}, create(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "a-"}})},
		"a write in another form":   {setup{}, create(unstructuredMap("a"))},
		"a cache of metadata":       {setup{cached: []client.Object{onlyMetadata()}}, create(testkit.ConfigMap("a"))},
		"a cache in two forms":      {setup{cached: []client.Object{unstructuredMap(""), &corev1.ConfigMap{}}}, create(testkit.ConfigMap("a"))},
		"one of several namespaces": {setup{cache: inNamespaces("default", "own")}, create(testkit.ConfigMap("a"))},
		"a selected object":         {selecting(gold), create(testkit.ConfigMap("a", "gold"))},
		"a selected name":           {selecting(cache.Config{FieldSelector: fields.OneTermEqualSelector("metadata.name", "a")}), create(testkit.ConfigMap("a"))},
		"a lost label":              {selecting(gold, testkit.ConfigMap("a", "gold")), patch(`{"metadata":{"labels":null}}`)},
		"a patch":                   {existing(testkit.ConfigMap("a")), patch(`{"data":{"a":"b"}}`)},
		"a delete":                  {existing(testkit.ConfigMap("a")), remove(testkit.ConfigMap("a"))},
		"a delete in JSON":          {existing(testkit.ConfigMap("a")), remove(unstructuredMap("a"))},
		"a delete of a pod":         {existing(pod()), remove(pod())},
		"a delete with a finalizer": {existing(guarded()), remove(testkit.ConfigMap("a"))},
		"an eviction":               {existing(pod()), evict(nil)},
		"an update": {existing(testkit.ConfigMap("a")), func(ctx context.Context, o *operator) error {
			return o.Update(ctx, testkit.ConfigMap("a", "changed"))
		}},
		"an apply": {setup{}, func(ctx context.Context, o *operator) error {
			body := []byte(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}}`)
			return o.Patch(ctx, testkit.ConfigMap("a"), client.RawPatch(types.ApplyPatchType, body), client.FieldOwner("test"))
		}},
		"a status": {existing(pod()), func(ctx context.Context, o *operator) error {
			return o.Status().Patch(ctx, pod(), merge(`{"status":{"phase":"Running"}}`))
		}},
		"a scale": {existing(replicaSet()), func(ctx context.Context, o *operator) error {
			scale := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: 3}}
			return o.SubResource("scale").Update(ctx, replicaSet(), client.WithSubResourceBody(scale))
		}},
		"a delete of a collection": {existing(testkit.ConfigMap("a"), testkit.ConfigMap("b")), func(ctx context.Context, o *operator) error {
			return o.DeleteAllOf(ctx, &corev1.ConfigMap{})
		}},
		"a delete of a namespace": {setup{cached: []client.Object{&corev1.Namespace{}}}, func(ctx context.Context, o *operator) error {
			return o.manager.GetClient().Delete(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.name}})
		}},
		"a create and its delete": {setup{}, func(ctx context.Context, o *operator) error {
			return errors.Join(o.Create(ctx, testkit.ConfigMap("a")), o.Delete(ctx, testkit.ConfigMap("a")))
		}},
		"an object that is created again": {existing(testkit.ConfigMap("a")), func(ctx context.Context, o *operator) error {
			return errors.Join(o.Delete(ctx, testkit.ConfigMap("a")), o.Create(ctx, testkit.ConfigMap("a")))
		}},
		"a delete of what another creates again": {existing(testkit.ConfigMap("a")), func(ctx context.Context, o *operator) error {
			return errors.Join(o.Delete(ctx, testkit.ConfigMap("a")), client.NewNamespacedClient(live, o.name).Create(ctx, testkit.ConfigMap("a")))
		}},
		"a create that another deletes": {setup{}, func(ctx context.Context, o *operator) error {
			return errors.Join(o.Create(ctx, testkit.ConfigMap("a")), client.NewNamespacedClient(live, o.name).Delete(ctx, testkit.ConfigMap("a")))
		}},
		"a delete, if a transform drops the UID":           {slimmed(existing(testkit.ConfigMap("a"))), remove(testkit.ConfigMap("a"))},
		"a graceful delete, if a transform drops its time": {slimmed(existing(scheduledPod())), remove(pod())},
		"a delete of what another creates again, without a UID": {slimmed(existing(testkit.ConfigMap("a"))), func(ctx context.Context, o *operator) error {
			return errors.Join(o.Delete(ctx, testkit.ConfigMap("a")), o.direct().Create(ctx, testkit.ConfigMap("a")))
		}},
		"a delete of what the cache lacks yet": {setup{}, func(ctx context.Context, o *operator) error {
			return errors.Join(o.direct().Create(ctx, testkit.ConfigMap("a")), o.Delete(ctx, testkit.ConfigMap("a")))
		}},
		"a binding": {existing(pod()), func(ctx context.Context, o *operator) error {
			binding := &corev1.Binding{ObjectMeta: pod().ObjectMeta, Target: corev1.ObjectReference{Name: "node"}}
			return o.SubResource("binding").Create(ctx, pod(), binding)
		}},
		"a selector of NewInformer":            {selectingInNewInformer(), create(testkit.ConfigMap("a", "gold"))},
		"a wrapper that reroutes all requests": {rerouting(func(*http.Request) bool { return true }), create(testkit.ConfigMap("a"))},
		"a type beside an exempt one":          {setup{exempt: []client.Object{&corev1.Pod{}}}, create(testkit.ConfigMap("a"))},
		"a clientset": {setup{}, func(ctx context.Context, o *operator) error {
			_, err := kubernetes.NewForConfigOrDie(o.manager.GetConfig()).CoreV1().ConfigMaps(o.name).Create(ctx, testkit.ConfigMap("a"), metav1.CreateOptions{})
			return err
		}},
		"another goroutine of the reconcile": {setup{}, func(ctx context.Context, o *operator) error {
			done := make(chan error)
			go func() { done <- o.createChild(ctx) }()
			return <-done
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, each.setup)
			o.hold()
			o.write(func(ctx context.Context) error { return each.send(ctx, o) })
			o.expectSkip(true)
			o.release()
			o.expectWake()
		})
	}
}

func withOpaqueVersions(response *http.Response) (*http.Response, error) {
	body, err := apiserver.BufferBody(response)
	opaque := regexp.MustCompile(`"resourceVersion":"`).ReplaceAll(body, []byte(`${0}x`))
	response.Body = io.NopCloser(bytes.NewReader(opaque))
	return response, err
}

func TestNoReconcileWaitsFor(t *testing.T) {
	for name, each := range map[string]writeCase{
		"a type that is not cached":     {setup{}, create(pod())},
		"another namespace":             {setup{cache: inNamespaces("default", "kube-public")}, create(testkit.ConfigMap("a"))},
		"other labels":                  {selecting(gold), create(testkit.ConfigMap("a"))},
		"another name":                  {selecting(cache.Config{FieldSelector: fields.OneTermNotEqualSelector("metadata.name", "a")}), create(testkit.ConfigMap("a"))},
		"a delete outside the selector": {selecting(gold, testkit.ConfigMap("a")), remove(testkit.ConfigMap("a"))},
		"a dry run":                     {setup{}, create(testkit.ConfigMap("a"), client.DryRunAll)},
		"a dry run of a delete":         {existing(testkit.ConfigMap("a")), remove(testkit.ConfigMap("a"), client.DryRunAll)},
		"a dry run of a delete in JSON": {existing(testkit.ConfigMap("a")), remove(unstructuredMap("a"), client.DryRunAll)},
		"a dry run of an eviction":      {existing(pod()), evict(&metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}})},
		"a patch that changes nothing":  {existing(testkit.ConfigMap("a")), patch(`{}`)},
		"a version that is no number":   {setup{answer: withOpaqueVersions}, create(unstructuredMap("a"))},
		// Only the query says that it is a dry run, and the response is the same as for a real binding.
		"a dry run of a binding": {existing(pod()), func(ctx context.Context, o *operator) error {
			binding := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Target: corev1.ObjectReference{Name: "node"}}
			return o.SubResource("binding").Create(ctx, pod(), binding, client.DryRunAll)
		}},
		"another server": {setup{}, func(ctx context.Context, o *operator) error {
			config := rest.CopyConfig(o.manager.GetConfig())
			config.Host = strings.Replace(config.Host, "127.0.0.1", "localhost", 1)
			_, err := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps(o.name).Create(ctx, testkit.ConfigMap("a"), metav1.CreateOptions{})
			return err
		}},
		"outside a selector of NewInformer": {selectingInNewInformer(), create(testkit.ConfigMap("a"))},
		"a wrapper that reroutes the write": {rerouting(func(request *http.Request) bool { return request.Method == http.MethodPost }), create(testkit.ConfigMap("a"))},
		"an exempt type":                    {setup{exempt: []client.Object{&corev1.ConfigMap{}}}, create(testkit.ConfigMap("a"))},
		"an exempt type in another form":    {setup{exempt: []client.Object{unstructuredMap("")}, cached: []client.Object{onlyMetadata()}}, create(testkit.ConfigMap("a"))},
		"a refused write": {existing(testkit.ConfigMap("a")), func(ctx context.Context, o *operator) error {
			return client.IgnoreAlreadyExists(o.Create(ctx, testkit.ConfigMap("a")))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, each.setup)
			o.hold()
			o.write(func(ctx context.Context) error { return each.send(ctx, o) })
			o.expectSkip(false)
		})
	}
}

func TestAWriteStartsNoInformer(t *testing.T) {
	o := start(t, setup{})
	o.write(func(ctx context.Context) error { return o.Create(ctx, pod()) })
	o.expectSkip(false)
	o.expectMetric(-1, "store_resource_version", "pods")
	for path := range o.watches.Range {
		if path != "/api/v1/namespaces/"+o.name+"/configmaps" {
			t.Error("a watch of", path)
		}
	}
}

func TestAReconcileWaitsForTheRemovalOfTheLastFinalizer(t *testing.T) {
	o := start(t, existing(guarded()))
	o.Must(client.NewNamespacedClient(live, o.name).Delete(context.Background(), testkit.ConfigMap("a")))
	o.Eventually("the cache has the terminating object", func() bool {
		cached := testkit.ConfigMap("a")
		return o.Get(context.Background(), client.ObjectKey{Name: "a"}, cached) == nil && isBeingDeleted(cached)
	})
	o.hold()
	o.write(func(ctx context.Context) error { return patch(`{"metadata":{"finalizers":null}}`)(ctx, o) })
	o.expectSkip(true)
	o.release()
	o.expectWake()
}

func TestAReconcileWaitsForAForcedDeleteOfTerminatingPods(t *testing.T) {
	o := start(t, existing(scheduledPod()))
	o.Must(o.direct().Delete(context.Background(), pod()))
	o.Eventually("the cache has the terminating pod", func() bool {
		cached := pod()
		return o.Get(context.Background(), client.ObjectKey{Name: "a"}, cached) == nil && isBeingDeleted(cached)
	})
	o.hold()
	o.write(func(ctx context.Context) error { return o.DeleteAllOf(ctx, &corev1.Pod{}) })
	o.write(func(ctx context.Context) error {
		return o.DeleteAllOf(ctx, &corev1.Pod{}, client.GracePeriodSeconds(0))
	})
	o.expectSkip(true)
	o.release()
	o.expectWake()
}

func TestAWriteEndsIfItsObjectHasGoneBeforeTheResponse(t *testing.T) {
	var o *operator
	o = start(t, setup{answer: func(response *http.Response) (*http.Response, error) {
		ctx := context.Background()
		isCached := func() bool { return o.Get(ctx, client.ObjectKey{Name: "child"}, &corev1.ConfigMap{}) == nil }
		o.Eventually("the cache has the object", isCached)
		err := client.NewNamespacedClient(live, o.name).Delete(ctx, testkit.ConfigMap("child"))
		o.Eventually("the cache has lost it", func() bool { return !isCached() })
		return response, err
	}})
	o.write(o.createChild)
	if o.isSkipped("owner") {
		o.expectWake()
	}
}
