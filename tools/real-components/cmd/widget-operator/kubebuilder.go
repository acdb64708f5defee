package main

import (
	"context"
	"log"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"stalewatch.dev/go/stalewatch"
)

const refreshInterval = 15 * time.Second

// runAsScaffolded keeps the defaults of a Kubebuilder project: only the leader has informers, and it exits if they do
// not sync within 2 minutes.
func runAsScaffolded(ctx context.Context) {
	mgr, err := stalewatch.NewManager("widget-operator", ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:                 server.Options{BindAddress: *metrics},
		Cache:                   cache.Options{DefaultNamespaces: map[string]cache.Config{*namespace: {}}},
		LeaderElection:          true,
		LeaderElectionID:        "4f1c9a7e.example.com",
		LeaderElectionNamespace: *namespace,
	})
	must(err)
	gate := stalewatch.NewGate("widget", &refresher{Client: mgr.GetClient()})
	options := gate.Options(mgr, controller.Options{MaxConcurrentReconciles: 2})
	must(ctrl.NewControllerManagedBy(mgr).For(&Widget{}).Owns(&corev1.ConfigMap{}).WithOptions(options).Complete(gate))
	must(mgr.Start(ctx))
}

// refresher keeps the time in a ConfigMap of each Widget. The Widgets "hang" and "crash" do what their names say.
type refresher struct {
	client.Client
	reconciles atomic.Int64
}

func (r *refresher) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	switch request.Name {
	case "hang":
		<-ctx.Done()
	case "crash":
		log.Fatal("crashed on purpose")
	}
	widget := &Widget{}
	if err := r.Get(ctx, request.NamespacedName, widget); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	// One reconcile in six gets a conflict from the API server, as with a second writer.
	if r.reconciles.Add(1)%6 == 0 {
		widget.ResourceVersion = "1"
		return ctrl.Result{}, r.Update(ctx, widget)
	}
	owned := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: request.Namespace, Name: request.Name}}
	_, err := ctrl.CreateOrUpdate(ctx, r, owned, func() error {
		owned.Data = map[string]string{"time": time.Now().Truncate(refreshInterval).String()}
		return ctrl.SetControllerReference(widget, owned, r.Scheme())
	})
	if err != nil {
		return ctrl.Result{}, err
	}
	return stalewatch.RequeueAfter(ctx, "Refresh", refreshInterval), nil
}
