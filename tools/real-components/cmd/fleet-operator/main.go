// Command fleet-operator is a controller-runtime controller with go/stalewatch. It runs a Job for each Machine in the namespace "fleet",
// and again when the Machine's drift interval has passed.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"stalewatch.dev/go/stalewatch"
)

const name = "fleet"

func main() {
	address := flag.String("metrics-bind-address", "127.0.0.1:8080", "address of /metrics")
	flag.Parse()
	ctrl.SetLogger(klog.Background())
	ctx := ctrl.SetupSignalHandler()
	provider, err := startTracing(ctx)
	must(err)
	defer provider.Shutdown(context.Background())

	// Its scenes need waits that are as long as the lag.
	mgr, err := stalewatch.Settings{WaitForCache: true}.NewManager(name, ctrl.GetConfigOrDie(), ctrl.Options{
		Cache:   cache.Options{SyncPeriod: new(2 * time.Minute), DefaultNamespaces: map[string]cache.Config{name: {}}},
		Client:  client.Options{Cache: &client.CacheOptions{Unstructured: true}},
		Metrics: server.Options{BindAddress: *address},
	})
	must(err)
	err = mgr.AddHealthzCheck("stalewatch", stalewatch.LivenessCheck(mgr, 30*time.Minute))
	must(err)
	gate := stalewatch.NewGate(name, reconciler{mgr.GetClient()})
	builder := ctrl.NewControllerManagedBy(mgr).Named(name).For(newMachine()).Owns(&batchv1.Job{})
	must(builder.WithOptions(gate.Options(mgr)).Complete(gate))
	must(mgr.Start(ctx))
}

func newMachine() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.com/v1", "kind": "Machine"}}
}

type reconciler struct{ client.Client }

func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	machine := newMachine()
	if err := r.Get(ctx, request.NamespacedName, machine); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	jobs := &batchv1.JobList{}
	if err := r.List(ctx, jobs, client.InNamespace(name), client.MatchingLabels{"machine": request.Name}); err != nil {
		return ctrl.Result{}, err
	}
	driftSeconds, _, err := unstructured.NestedInt64(machine.Object, "spec", "driftSeconds")
	if err != nil {
		return ctrl.Result{}, err
	}
	var untilDrift time.Duration
	for _, job := range jobs.Items {
		if job.Status.CompletionTime == nil {
			return stalewatch.RequeueAfter(ctx, "ActiveJobRequeue", time.Minute), nil
		}
		untilDrift = max(untilDrift, time.Until(job.Status.CompletionTime.Add(time.Duration(driftSeconds)*time.Second)))
	}
	if untilDrift > 0 {
		return stalewatch.RequeueAfter(ctx, "DriftCheck", untilDrift), nil
	}
	return stalewatch.RequeueAfter(ctx, "ActiveJobRequeue", time.Minute), r.startJob(ctx, machine)
}

func (r reconciler) startJob(ctx context.Context, machine client.Object) error {
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{
		Namespace:    name,
		GenerateName: machine.GetName() + "-",
		Labels:       map[string]string{"machine": machine.GetName()},
	}}
	job.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: "Never", Containers: []corev1.Container{{Name: "main", Image: "example.test/main"}}}
	if err := ctrl.SetControllerReference(machine, job, r.Scheme()); err != nil {
		return err
	}
	if err := r.Create(ctx, job); err != nil {
		return err
	}
	status := fmt.Appendf(nil, `{"status":{"lastJob":%q}}`, job.Name)
	return r.Status().Patch(ctx, machine, client.RawPatch(types.MergePatchType, status))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
