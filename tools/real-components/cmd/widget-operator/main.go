// A controller for the trials of watches. It prints the name of each Widget that it reconciles.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"stalewatch.dev/go/stalewatch"
)

var (
	group     = flag.String("group", "", "API group of the Widgets")
	namespace = flag.String("namespace", "", "namespace of the Widgets")
	metrics   = flag.String("metrics", "0", "address of the metrics")
	mode      = flag.String("mode", "default", "plain for controller-runtime alone, default, kubebuilder, informer-plain or informer-default")
	writes    = flag.Bool("writes", false, "create a Widget every 30 seconds")
	elects    = flag.Bool("elects", false, "run for election")
	audits    = flag.Duration("audit-every", 0, "time between two audits, or 0 for the default")
	idle      = flag.Int("idle", 0, "also watch Events, and the ConfigMaps of this many empty namespaces")
	filters   = flag.Bool("filters", false, "also cache the Pods of node-7, and the ConfigMaps with the label app=mine")
	isTwin    = flag.Bool("twin", false, "run the controller of the twin-watches suite")
	secrets   = flag.String("secrets", "", "also cache the Secrets of this namespace, without their data")
)

type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Every             metav1.Duration `json:"every"`
}

func (w *Widget) DeepCopyObject() runtime.Object {
	return &Widget{TypeMeta: w.TypeMeta, ObjectMeta: *w.ObjectMeta.DeepCopy(), Every: w.Every}
}

type WidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Widget `json:"items"`
}

func (l *WidgetList) DeepCopyObject() runtime.Object {
	copied := &WidgetList{TypeMeta: l.TypeMeta, ListMeta: *l.ListMeta.DeepCopy()}
	for _, item := range l.Items {
		copied.Items = append(copied.Items, *item.DeepCopyObject().(*Widget))
	}
	return copied
}

func main() {
	flag.Parse()
	ctrl.SetLogger(klog.NewKlogr())
	version := schema.GroupVersion{Group: *group, Version: "v1"}
	scheme.Scheme.AddKnownTypes(version, &Widget{}, &WidgetList{})
	metav1.AddToGroupVersion(scheme.Scheme, version)
	ctx := ctrl.SetupSignalHandler()
	if *mode == "kubebuilder" {
		runAsScaffolded(ctx)
		return
	}
	if strings.HasPrefix(*mode, "informer-") {
		runInformer(ctx)
		return
	}
	mgr, err := newManager()
	must(err)

	// As with a field index, these informers also run in a standby, and no controller starts before they have synced.
	watched := []client.Object{&Widget{}}
	if *idle > 0 {
		watched = append(watched, &corev1.Event{}, &corev1.ConfigMap{})
	}
	if *secrets != "" {
		watched = append(watched, &corev1.Secret{})
	}
	if *filters {
		watched = append(watched, &corev1.Pod{}, &corev1.ConfigMap{})
	}
	for _, object := range watched {
		_, err := mgr.GetCache().GetInformer(ctx, object)
		must(err)
	}
	chosen := reconciler(mgr)
	if *isTwin {
		chosen = newTwin(ctx, mgr)
	}
	builder := ctrl.NewControllerManagedBy(mgr).For(&Widget{})
	if *mode == "plain" {
		must(builder.Complete(chosen))
	} else {
		gate := stalewatch.NewGate("widget", chosen)
		must(builder.WithOptions(gate.Options(mgr)).Complete(gate))
	}
	must(mgr.Start(ctx))
}

func newManager() (ctrl.Manager, error) {
	// The leader outlasts a restart of the API server.
	leaseDuration := 4 * time.Minute
	renewDeadline := 3 * time.Minute
	options := ctrl.Options{
		Metrics:                 server.Options{BindAddress: *metrics},
		Cache:                   cache.Options{DefaultNamespaces: map[string]cache.Config{*namespace: {}}},
		LeaderElection:          *elects,
		LeaderElectionID:        "widget",
		LeaderElectionNamespace: *namespace,
		LeaseDuration:           &leaseDuration,
		RenewDeadline:           &renewDeadline,
	}
	if *idle > 0 {
		namespaces := map[string]cache.Config{}
		for index := range *idle {
			namespaces[fmt.Sprint("idle-", index)] = cache.Config{}
		}
		options.Cache.ByObject = map[client.Object]cache.ByObject{&corev1.ConfigMap{}: {Namespaces: namespaces}}
	}
	if *secrets != "" {
		options.Cache.ByObject = map[client.Object]cache.ByObject{&corev1.Secret{}: secretsWithoutData(*secrets)}
	}
	if *filters {
		everywhere := map[string]cache.Config{cache.AllNamespaces: {}}
		options.Cache.ByObject = map[client.Object]cache.ByObject{
			&corev1.Pod{}:       {Namespaces: everywhere, Field: fields.OneTermEqualSelector("spec.nodeName", "node-7")},
			&corev1.ConfigMap{}: {Namespaces: everywhere, Label: labels.SelectorFromSet(labels.Set{"app": "mine"})},
		}
	}
	if *mode == "plain" {
		return ctrl.NewManager(ctrl.GetConfigOrDie(), options)
	}
	settings := stalewatch.Settings{AuditEvery: *audits}
	return settings.NewManager("widgets", ctrl.GetConfigOrDie(), options)
}

func reconciler(mgr ctrl.Manager) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		fmt.Println("reconciled", request.Name)
		if !*writes || request.Name != "first" {
			return ctrl.Result{}, nil
		}
		written := &Widget{ObjectMeta: metav1.ObjectMeta{Namespace: *namespace, GenerateName: "written-"}}
		if err := mgr.GetClient().Create(ctx, written); err != nil {
			return ctrl.Result{}, err
		}
		return ctrl.Result{RequeueAfter: 30 * time.Second}, nil
	})
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
