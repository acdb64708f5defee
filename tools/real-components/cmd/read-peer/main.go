// A controller of ConfigMaps for the trials of cached reads and of the liveness check. It prints its result as JSON.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"stalewatch.dev/go/stalewatch"
)

var (
	trial     = flag.String("trial", "races", "races, throughput, edits or liveness")
	mode      = flag.String("mode", "package", "plain, builtin for controller-runtime's option, or package")
	namespace = flag.String("namespace", "default", "an existing namespace")
)

func main() {
	flag.Parse()
	ctrl.SetLogger(klog.NewKlogr())
	ctx := ctrl.SetupSignalHandler()
	switch *trial {
	case "races":
		must(json.NewEncoder(os.Stdout).Encode(runRaces(ctx)))
	case "throughput":
		must(json.NewEncoder(os.Stdout).Encode(measureThroughput(ctx)))
	case "edits":
		must(json.NewEncoder(os.Stdout).Encode(measureEdits(ctx)))
	default:
		runWithLiveness(ctx)
	}
}

func usesPackage() bool {
	return *mode == "package"
}

// newManager has a cache of the namespace, unless change says otherwise.
func newManager(change func(*ctrl.Options)) ctrl.Manager {
	yes := true
	options := ctrl.Options{
		Metrics: server.Options{BindAddress: "0"},
		Cache:   cache.Options{DefaultNamespaces: map[string]cache.Config{*namespace: {}}},
		Client:  client.Options{Cache: &client.CacheOptions{Unstructured: true}},
	}
	options.Controller.SkipNameValidation = &yes
	if *mode == "builtin" {
		options.Client.Cache.EnableReadYourWritesConsistency = &yes
	}
	change(&options)
	create := ctrl.NewManager
	if usesPackage() {
		create = func(config *rest.Config, options ctrl.Options) (ctrl.Manager, error) {
			return stalewatch.NewManager("reader", config, options)
		}
	}
	mgr, err := create(ctrl.GetConfigOrDie(), options)
	must(err)
	return mgr
}

func complete(mgr ctrl.Manager, name string, building *builder.Builder, workers int, work reconcile.Func) {
	options := controller.Options{MaxConcurrentReconciles: workers}
	if !usesPackage() {
		must(building.Named(name).WithOptions(options).Complete(work))
		return
	}
	gate := stalewatch.NewGate(name, work)
	must(building.Named(name).WithOptions(gate.Options(mgr, options)).Complete(gate))
}

func configMap(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: *namespace, Name: name}}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
