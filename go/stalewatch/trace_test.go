package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// traces has a line for each ended span of the operator. A child is indented, and a link is the number of a line.
func (o *operator) traces() string {
	testkit.Spans.Mu.Lock()
	defer testkit.Spans.Mu.Unlock()
	own := slices.DeleteFunc(slices.Clone(testkit.Spans.Started), func(span *testkit.RecordedSpan) bool { return span.Root.Name != o.name+" reconcile" || !span.HasEnded })
	// A busy machine can add this span to any trace.
	own = slices.DeleteFunc(own, func(span *testkit.RecordedSpan) bool { return span.Name == "wait in queue" })
	var text strings.Builder
	for _, span := range own {
		text.WriteString("\n")
		if span.Root != span {
			text.WriteString("  ")
		}
		text.WriteString(span.Name + ":")
		for _, each := range span.Attributes {
			fmt.Fprintf(&text, " %s=%s", strings.TrimPrefix(string(each.Key), "stalewatch."), each.Value.Emit())
		}
		for _, link := range span.Links {
			fmt.Fprintf(&text, " %s=%d", link.Attributes[0].Value.Emit(), 1+slices.IndexFunc(own, func(other *testkit.RecordedSpan) bool { return other.Context.Equal(link.SpanContext) }))
		}
	}
	return regexp.MustCompile(`version=\d+`).ReplaceAllString(strings.ReplaceAll(text.String(), o.name, "test"), "version=N")
}

func TestEachReconcileIsATrace(t *testing.T) {
	inEachForm(t, testEachReconcileIsATrace)
}

func testEachReconcileIsATrace(t *testing.T, form form) {
	o := start(t, setup{form: form})
	o.hold()
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		return RequeueAfter(ctx, "Poll", time.Hour), o.createChild(ctx)
	})
	o.expectSkip(true)
	o.next <- func(ctx context.Context) (reconcile.Result, error) {
		return reconcile.Result{}, errors.Join(o.createChild(ctx), errors.New("the password is hunter2"))
	}
	o.release()
	o.expectWake()
	const owner = "controller=test key=test/owner k8s.namespace.name=test object.name=owner"
	expected := `
test reconcile: ` + owner + ` outcome=changed requeue.interval=Poll requeue.delay_seconds=3600
  create configmaps: resource=configmaps.v1 k8s.namespace.name=test http.response.status_code=201
test reconcile: ` + owner + ` stale=["configmaps.v1"] outcome=skipped requeue=1
  wait for configmaps: controller=test key=test/owner wait.reason=stale_cache resource=configmaps.v1 wait.version=N
test reconcile: ` + owner + ` triggers=["caught_up"] outcome=error error.type=AlreadyExists skip=3
  create configmaps: resource=configmaps.v1 k8s.namespace.name=test http.response.status_code=409 error.type=409`
	if actual := o.traces(); actual != expected {
		t.Errorf("the spans are%s\nexpected%s", actual, expected)
	}
}
