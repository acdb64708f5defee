// Command job-operator is a controller-runtime controller that reads its own writes. It creates one Job for each ConfigMap whose label
// "operator" is its name, and publishes the versions of its caches with examples/cacheversions.go.
package main

import (
	"context"
	"flag"
	"log"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"stalewatch.dev/tools/real-components/cmd/job-operator/cacheversions"
)

func main() {
	name := flag.String("name", "reports", "name of the controller and of its caches")
	selector := flag.String("selector", "", "labels of the objects to cache")
	address := flag.String("metrics-bind-address", "127.0.0.1:8080", "address of /metrics")
	flag.Parse()
	ctrl.SetLogger(klog.Background())

	selected, err := labels.Parse(*selector)
	must(err)
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Cache:   cache.Options{DefaultLabelSelector: selected, NewInformer: cacheversions.NewInformer(*name, scheme.Scheme)},
		Client:  client.Options{Cache: &client.CacheOptions{EnableReadYourWritesConsistency: new(true)}},
		Metrics: server.Options{BindAddress: *address},
	})
	must(err)
	builder := ctrl.NewControllerManagedBy(manager).Named(*name).For(&corev1.ConfigMap{}).Owns(&batchv1.Job{})
	must(builder.Complete(reconciler{Client: manager.GetClient(), name: *name}))
	must(manager.Start(ctrl.SetupSignalHandler()))
}

type reconciler struct {
	client.Client
	name string
}

func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	owner := &corev1.ConfigMap{}
	if err := r.Get(ctx, request.NamespacedName, owner); err != nil || owner.Labels["operator"] != r.name {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	// This read waits until the cache contains every Job that the program has created.
	jobs := &batchv1.JobList{}
	if err := r.List(ctx, jobs, client.InNamespace(owner.Namespace), client.MatchingLabels{"owner": owner.Name}); err != nil || len(jobs.Items) > 0 {
		return ctrl.Result{}, err
	}
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{
		Namespace:    owner.Namespace,
		GenerateName: owner.Name + "-",
		Labels:       labels.Merge(owner.Labels, labels.Set{"owner": owner.Name}),
	}}
	job.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "main", Image: "example.test/main"}}}
	if err := ctrl.SetControllerReference(owner, job, r.Scheme()); err != nil {
		return ctrl.Result{}, err
	}
	if err := r.Create(ctx, job); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{}, r.Patch(ctx, owner, client.RawPatch("application/merge-patch+json", []byte(`{"data":{"phase":"started"}}`)))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
