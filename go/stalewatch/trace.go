// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// tracer follows the first provider that the application passes to otel.SetTracerProvider.
var tracer = otel.Tracer("stalewatch")

// startReconcileSpan starts a trace, because a reconcile can have several causes.
func startReconcileSpan(
	ctx context.Context, controller string, request any, previous trace.SpanContext,
) (context.Context, trace.Span) {
	options := []trace.SpanStartOption{trace.WithNewRoot(), trace.WithSpanKind(trace.SpanKindConsumer)}
	if previous.IsValid() {
		options = append(options, trace.WithLinks(trace.Link{SpanContext: previous}))
	}
	ctx, span := tracer.Start(ctx, controller+" reconcile", options...)
	if !span.IsRecording() {
		return ctx, span
	}
	span.SetAttributes(attribute.String("stalewatch.controller", controller))
	if named, ok := request.(reconcile.Request); ok {
		setObject(span, named.Namespace, named.Name)
	} else if printable, ok := request.(fmt.Stringer); ok {
		setObject(span, "", printable.String())
	}
	ids := span.SpanContext()
	logger := log.FromContext(ctx, "trace_id", ids.TraceID().String(), "span_id", ids.SpanID().String())
	return log.IntoContext(ctx, logger), span
}

func setObject(span trace.Span, namespace, name string) {
	if namespace != "" {
		span.SetAttributes(attribute.String("k8s.namespace.name", namespace))
	}
	if name != "" {
		span.SetAttributes(attribute.String("stalewatch.object.name", name))
	}
}

// setOutcome leaves out the text of an error, which may quote a Secret.
func setOutcome(span trace.Span, outcome string, err error) {
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(attribute.String("stalewatch.outcome", outcome))
	if err != nil {
		setError(span, errorType(err))
	}
}

func errorType(err error) string {
	if err == errPanic {
		return "panic"
	}
	if reason := apierrors.ReasonForError(err); reason != "" {
		return string(reason)
	}
	return fmt.Sprintf("%T", err)
}

func setError(span trace.Span, kind string) {
	span.SetAttributes(attribute.String("error.type", kind))
	span.SetStatus(codes.Error, kind)
}

func setRequeue(span trace.Span, interval string, after time.Duration) {
	span.SetAttributes(
		attribute.String("stalewatch.requeue.interval", interval),
		attribute.Float64("stalewatch.requeue.delay_seconds", after.Seconds()),
	)
}

func setStale(ctx context.Context, scopes []*scope) {
	var names []string
	for _, scope := range scopes {
		names = append(names, resourceName(scope.GroupVersionResource))
	}
	if len(names) > 0 {
		trace.SpanFromContext(ctx).SetAttributes(attribute.StringSlice("stalewatch.stale", names))
	}
}

// startWaitSpan starts a child that ends after the skipped reconcile.
func startWaitSpan(ctx context.Context, scope *scope, missing *missingWrite) trace.Span {
	_, span := tracer.Start(ctx, "wait for "+scope.Resource)
	span.SetAttributes(attribute.String("stalewatch.resource", resourceName(scope.GroupVersionResource)))
	if missing.isDeletion {
		span.SetAttributes(attribute.String("stalewatch.wait.deleted_uid", string(missing.uid)))
	} else if missing.version > 0 {
		span.SetAttributes(attribute.String("stalewatch.wait.version", strconv.FormatUint(missing.version, 10)))
	}
	return span
}

// startRequestSpan traces only the requests of a recorded reconcile.
func startRequestSpan(request *http.Request, target target) trace.Span {
	ctx := request.Context()
	if !trace.SpanFromContext(ctx).IsRecording() || runFrom(ctx) == nil {
		return noop.Span{}
	}
	name := strings.TrimSuffix(verbOf(request.Method, target)+" "+target.Resource+"/"+target.subresource, "/")
	_, span := tracer.Start(ctx, name, trace.WithSpanKind(trace.SpanKindClient))
	span.SetAttributes(attribute.String("stalewatch.resource", resourceName(target.GroupVersionResource)))
	setObject(span, target.namespace, target.name)
	return span
}

func endRequestSpan(span trace.Span, response *http.Response, err error) {
	if err != nil {
		setError(span, errorType(err))
	} else if response.StatusCode >= http.StatusBadRequest {
		setError(span, strconv.Itoa(response.StatusCode))
	}
	span.End()
}

func verbOf(method string, target target) string {
	switch {
	case method == http.MethodPost:
		return "create"
	case method == http.MethodPut:
		return "update"
	case method == http.MethodGet && target.name == "":
		return "list"
	case method == http.MethodDelete && target.name == "":
		return "deletecollection"
	default:
		return strings.ToLower(method)
	}
}

// resourceName is such as jobs.v1.batch or pods.v1.
func resourceName(resource schema.GroupVersionResource) string {
	return strings.TrimSuffix(resource.Resource+"."+resource.Version+"."+resource.Group, ".")
}
