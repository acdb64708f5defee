package stalewatch

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// This is evaluated before TestMain sets a provider.
var defaultProvider, hadProvider = otel.GetTracerProvider(), telemetry.HasTracerProvider()

func TestTheDefaultProviderCountsAsNone(t *testing.T) {
	if hadProvider || !telemetry.HasTracerProvider() {
		t.Errorf("%T is not told from a real provider", defaultProvider)
	}
}

func TestATraceNamesTheObjectAndItsChild(t *testing.T) {
	t.Parallel()
	o := start(t, setup{})
	gate := NewGate(o.name, idleReconciler)
	o.Must(builder.ControllerManagedBy(o.manager).Named(o.name + "-real").For(&corev1.Secret{}).Owns(&corev1.ConfigMap{}).
		WithOptions(gate.Options(o.manager)).Complete(gate))
	ctx := context.Background()
	o.Must(o.direct().Create(ctx, secret("first")))
	o.Eventually("started", func() bool { return o.traces() != "" })
	owner := secret("a")
	o.Must(o.direct().Create(ctx, owner))
	o.Eventually("own", func() bool {
		return strings.Contains(o.traces(), `name=a triggers=["add"] triggered_by=["add secrets.v1 test/a"]`)
	})
	child := testkit.ConfigMap("child")
	child.Namespace = o.name
	o.Must(controllerutil.SetControllerReference(owner, child, o.Scheme()))
	o.Must(o.direct().Create(ctx, child))
	o.Eventually("child", func() bool {
		return strings.Contains(o.traces(), `name=a triggers=["add"] triggered_by=["add configmaps.v1 test/child"]`)
	})
}

func TestSpansAndExemplarsHaveTheSharedNames(t *testing.T) {
	t.Parallel()
	o := start(t, setup{})
	var table struct {
		Spans          map[string][]string
		WaitReasons    map[string]string
		LinkAttribute  attribute.Key
		LinkReasons    []string
		ExemplarLabels []string
	}
	text, err := os.ReadFile("testdata/span-names.json")
	o.Must(err)
	o.Must(json.Unmarshal(text, &table))
	o.hold()
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		return reconcile.Result{RequeueAfter: time.Millisecond}, o.createChild(ctx)
	})
	testkit.Receive(t, o.ended)
	o.release()
	o.expectWake()
	// The gate's own tests have these.
	delete(table.Spans, "wait for retry")
	delete(table.Spans, "wait in queue")
	isTrigger := func(key string) bool { return strings.HasPrefix(key, "stalewatch.triggered_by") }
	table.Spans["CONTROLLER reconcile"] = slices.DeleteFunc(table.Spans["CONTROLLER reconcile"], isTrigger)
	general := strings.NewReplacer(o.name, "CONTROLLER", "configmaps", "RESOURCE", "create", "VERB")
	for _, span := range testkit.SpansOf(o.name) {
		name := general.Replace(span.Name)
		table.Spans[name] = slices.DeleteFunc(table.Spans[name], func(key string) bool { return span.Value(key) != "" })
		if span.Value(string(telemetry.WaitReason)) != table.WaitReasons[name] {
			t.Errorf("%s has the wrong reason", name)
		}
		for _, link := range span.Links {
			if reason := link.Attributes[0]; reason.Key != table.LinkAttribute || !slices.Contains(table.LinkReasons, reason.Value.Emit()) {
				t.Errorf("a link has %v", reason)
			}
		}
	}
	for name, missing := range table.Spans {
		if len(missing) > 0 {
			t.Errorf("%s lacks %v", name, missing)
		}
	}
	families, err := metrics.Registry.Gather()
	o.Must(err)
	for _, label := range table.ExemplarLabels {
		var names []string
		for _, family := range families {
			if strings.Contains(family.String(), `"`+label+`"`) {
				names = append(names, family.GetName())
			}
		}
		if !slices.Equal(names, []string{"requeue_lateness_seconds", "stale_sync_skips_total", "stale_sync_wait_seconds"}) {
			t.Errorf("%v have %s", names, label)
		}
	}
}
