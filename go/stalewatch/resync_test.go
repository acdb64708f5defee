// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/syncperiod"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

const (
	objectsMetric     = "stalewatch_sync_period_estimated_objects"
	reconcilesMetric  = "stalewatch_sync_period_estimated_reconciles"
	secondsMetric     = "stalewatch_sync_period_estimated_reconcile_seconds"
	recommendedMetric = "stalewatch_sync_period_recommended_seconds"
)

func secret(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}}
}

// startWith caches ConfigMaps and Secrets.
func startWith(t *testing.T, existing ...client.Object) *operator {
	return start(t, setup{existing: existing, cached: []client.Object{&corev1.ConfigMap{}, &corev1.Secret{}}})
}

func (o *operator) estimate() *syncperiod.Estimate {
	return testkit.PointerAt[syncperiod.Estimate](o.gate.core, "resyncs")
}

func (o *operator) beginEstimate(name string) syncperiod.Estimated {
	return o.estimate().Begin(clusterOf(o.manager).Group, o.name, o.request(name).NamespacedName)
}

func (o *operator) reconcileEach(names ...string) {
	o.Helper()
	for _, name := range names {
		o.isSkipped(name)
	}
}

// remove returns when the store no longer has the object. A read would show the operator's own delete earlier.
func (o *operator) remove(object client.Object) {
	o.Helper()
	o.Must(o.direct().Delete(context.Background(), object))
	o.Eventually("the cache lacks the object", func() bool {
		return o.Get(context.Background(), client.ObjectKeyFromObject(object), object) != nil
	})
}

func TestAResyncHasTheObjectsThatWereReconciledAndStillExist(t *testing.T) {
	o := startWith(t, testkit.ConfigMap("a"), testkit.ConfigMap("b"), testkit.ConfigMap("c"), testkit.ConfigMap("not-selected"), secret("other"))
	o.reconcileEach("absent")
	o.expectMetric(-1, objectsMetric)

	o.reconcileEach("a", "b", "c", "a")
	o.expectMetric(3, objectsMetric)
	o.Eventually("the period is kept", func() bool { return o.metric(recommendedMetric) == 10*3600 })
	// That name is for a measured count, which only the TypeScript library has.
	o.expectMetric(-1, "stalewatch_sync_period_objects")

	o.remove(testkit.ConfigMap("a"))
	o.reconcileEach("a")
	o.expectMetric(2, objectsMetric)
	// A predicate may drop the event of a delete.
	o.remove(testkit.ConfigMap("b"))
	o.remove(testkit.ConfigMap("c"))
	o.expectMetric(0, objectsMetric)
	o.expectMetric(-1, secondsMetric)
	o.expectMetric(-1, recommendedMetric)
}

func TestAnObjectCountsOnceForEachTypeThatEnqueuesIt(t *testing.T) {
	for name, hasPriorities := range map[string]bool{"queue": false, "priority queue": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			isController := true
			o := start(t, setup{existing: []client.Object{secret("a"), secret("b")}, options: func(options *manager.Options) {
				options.Controller.UsePriorityQueue = &hasPriorities
			}})
			gate := NewGate(o.name, idleReconciler)
			o.Must(builder.ControllerManagedBy(o.manager).Named(o.name + "-real").For(&corev1.Secret{}).
				Owns(&corev1.ConfigMap{}).WithOptions(gate.Options(o.manager)).Complete(gate))
			// While events of two types are being delivered, an add may have come from either.
			o.Eventually("each counts once", func() bool { return o.metric(reconcilesMetric) == 2 })
			for _, name := range []string{"of-a", "also-of-a"} {
				child := testkit.ConfigMap(name)
				child.OwnerReferences = []metav1.OwnerReference{
					{APIVersion: "v1", Kind: "Secret", Name: "a", UID: "a", Controller: &isController},
				}
				o.Must(o.direct().Create(context.Background(), child))
			}
			o.Eventually("a counts twice, and b once", func() bool {
				return o.metric(objectsMetric) == 2 && o.metric(reconcilesMetric) == 3
			})
		})
	}
}

func TestANamesakeDoesNotCountForADeletedObject(t *testing.T) {
	o := startWith(t, testkit.ConfigMap("a"), testkit.ConfigMap("b"), secret("a"), secret("b"))
	o.reconcileEach("a", "b")
	o.expectMetric(2, objectsMetric)
	o.remove(testkit.ConfigMap("a"))
	o.expectMetric(1, objectsMetric)
	o.reconcileEach("a")
	o.expectMetric(1, objectsMetric)
}

func TestADeletedNamesakeLeavesItsObject(t *testing.T) {
	o := startWith(t, testkit.ConfigMap("a"), testkit.ConfigMap("b"), secret("a"))
	o.reconcileEach("a", "b")
	o.remove(secret("a"))
	o.expectMetric(2, objectsMetric)
}

func TestTheEstimateHasTheLastReconcileOfEachObject(t *testing.T) {
	o := startWith(t, testkit.ConfigMap("a"), testkit.ConfigMap("b"))
	o.reconcileEach("a", "b")
	estimate := o.estimate()
	took := func(name string, duration time.Duration, err error) {
		estimate.Record(o.beginEstimate(name), duration, err)
	}
	took("a", 100*time.Second, errors.New("failed"))
	took("a", time.Second, nil)
	took("b", 3*time.Second, nil)
	o.expectMetric(2, secondsMetric)

	for period, changeLoad := range map[time.Duration]float64{time.Hour: 0.1, 0: 0.1, 100 * time.Second: 0.064} {
		o.informer().SyncPeriod = period
		measured, _ := estimate.Workload(testkit.PointerAt[time.Time](estimate, "since").Add(1000 * time.Second))
		if measured.ChangeLoad < changeLoad || measured.ChangeLoad > changeLoad+0.01 || measured.ErrorShare != 0.2 {
			t.Errorf("at a period of %v: %+v, expected a load of %v", period, measured, changeLoad)
		}
	}
}

func TestTheEstimateCountsTheWorkersThatRunAtOnce(t *testing.T) {
	o := startWith(t, testkit.ConfigMap("owner"))
	o.reconcile(func(context.Context) (reconcile.Result, error) {
		o.estimate().Record(o.beginEstimate("second"), 0, nil)
		o.estimate().Record(o.beginEstimate("third"), 0, nil)
		return reconcile.Result{}, nil
	})
	if measured, _ := o.estimate().Workload(time.Now()); measured.Workers != 2 {
		t.Errorf("%v workers, expected 2", measured.Workers)
	}
}

func TestDeletedObjectsAreForgottenWithoutAScrape(t *testing.T) {
	o := startWith(t, testkit.ConfigMap("a"))
	o.reconcileEach("a")
	estimate := o.estimate()
	for number := range 10_000 {
		begun := o.beginEstimate("deleted")
		*testkit.PointerAt[types.NamespacedName](&begun, "added") = o.request(strconv.Itoa(number)).NamespacedName
		estimate.Record(begun, 0, nil)
		if count := testkit.FieldAt(estimate, "last").Len(); count > 2000 {
			t.Fatalf("%d objects are remembered", count)
		}
	}
	o.expectMetric(1, objectsMetric)
}
