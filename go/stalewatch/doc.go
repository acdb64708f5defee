// Package stalewatch keeps a controller of controller-runtime from acting on a cache that lacks its own writes. It also exports metrics
// about skips, caches and requeues, and an OpenTelemetry span for each reconcile.
//
// Create the manager with [NewManager], and put a [Gate] around each Reconciler:
//
//	mgr, err := stalewatch.NewManager("my-operator", ctrl.GetConfigOrDie(), ctrl.Options{})
//
//	gate := stalewatch.NewGate("cronjob", r)
//	err = ctrl.NewControllerManagedBy(mgr).For(&v1.CronJob{}).WatchesRawSource(gate).Complete(gate)
//
// To read the source, follow a write: transport.go sees its response, write.go says what a cache must then show, informer.go waits
// for that, and gate.go skips reconciles in the meantime.
package stalewatch
