// racer is an operator with the races of test/race/controllers.ts, for test/long/delays/race.test.ts. With --gate or
// --read-your-writes, each is correct.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch"
)

var raceName = flag.String("race", "", "duplicate, finalizer or twice")
var readYourWrites = flag.Bool("read-your-writes", false, "apply the second cure that stalewatch race prints")
var hasGate = flag.Bool("gate", false, "apply the first cure that stalewatch race prints")
var requestsPath = flag.String("requests", os.DevNull, "file that gets a line for each answered request")

func main() {
	flag.Parse()
	ctrl.SetLogger(klog.Background())
	if err := operate(ctrl.SetupSignalHandler()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func managerOptions() ctrl.Options {
	if !*readYourWrites {
		return ctrl.Options{}
	}
	// The suite compares this line with the report.
	return ctrl.Options{
		Client: client.Options{Cache: &client.CacheOptions{EnableReadYourWritesConsistency: new(true)}},
	}
}

func operate(ctx context.Context) error {
	run, isKnown := races[*raceName]
	if !isKnown {
		return fmt.Errorf("unknown race %q", *raceName)
	}
	requests, err := os.OpenFile(*requestsPath, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer requests.Close()
	config := ctrl.GetConfigOrDie()
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return requestLog{next, requests} })
	addTasks(scheme.Scheme)
	options := managerOptions()
	options.Metrics.BindAddress = "0"
	manager, err := newManager(config, options)
	if err != nil {
		return err
	}
	// The first read would start this informer too late for the changes of the first sample.
	if _, err := manager.GetCache().GetInformer(ctx, priorityClassMetadata()); err != nil {
		return err
	}
	reconciler := reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		return ctrl.Result{}, run.reconcile(ctx, manager.GetClient(), request)
	})
	if err := addController(manager, reconciler); err != nil {
		return err
	}
	return manager.Start(ctx)
}

func newManager(config *rest.Config, options ctrl.Options) (ctrl.Manager, error) {
	if !*hasGate {
		return ctrl.NewManager(config, options)
	}
	return stalewatch.NewManager("racer", config, options)
}

func addController(mgr ctrl.Manager, reconciler reconcile.Reconciler) error {
	builder := ctrl.NewControllerManagedBy(mgr).For(&Task{}).Owns(&batchv1.Job{})
	if !*hasGate {
		return builder.Complete(reconciler)
	}
	gate := stalewatch.NewGate("task", reconciler)
	return builder.WithOptions(gate.Options(mgr)).Complete(gate)
}

// requestLog shows the suite which parts of the protocol the program has used.
type requestLog struct {
	next http.RoundTripper
	file io.Writer
}

func (log requestLog) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := log.next.RoundTrip(request)
	if err == nil {
		fmt.Fprintf(log.file, "%d %s %s sends=%s accepts=%s\n", response.StatusCode, request.Method, request.URL.RequestURI(),
			request.Header.Get("Content-Type"), request.Header.Get("Accept"))
	}
	return response, err
}
