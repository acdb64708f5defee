// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// tracer follows the first provider that the application passes to otel.SetTracerProvider.
var tracer = otel.Tracer("stalewatch")

const waitReason = attribute.Key("stalewatch.wait.reason")

var (
	firstProviderType = reflect.TypeOf(otel.GetTracerProvider())
	// hasRecorded shows a provider that was set even before this package was initialized.
	hasRecorded atomic.Bool
)

func hasTracerProvider() bool {
	return hasRecorded.Load() || reflect.TypeOf(otel.GetTracerProvider()) != firstProviderType
}

var rootOptions = []trace.SpanStartOption{trace.WithNewRoot(), trace.WithSpanKind(trace.SpanKindConsumer)}

func reconcileOptions(previous *predecessor) []trace.SpanStartOption {
	if previous == nil {
		return rootOptions
	}
	reason := []attribute.KeyValue{attribute.String("stalewatch.link.reason", previous.reason)}
	return append(slices.Clip(rootOptions), trace.WithLinks(trace.Link{SpanContext: previous.span, Attributes: reason}))
}

// identityOf returns what a reconcile and its waits share. Jaeger matches the tags and the duration of a single span.
func identityOf(controller string, request any) []attribute.KeyValue {
	identity := []attribute.KeyValue{attribute.String("stalewatch.controller", controller)}
	if text, ok := textOf(request); ok {
		return append(identity, attribute.String("stalewatch.key", strings.TrimPrefix(text, "/")))
	}
	return identity
}

func textOf(request any) (string, bool) {
	if printable, ok := request.(fmt.Stringer); ok {
		return printable.String(), true
	}
	text, ok := request.(string)
	return text, ok
}

// describeReconcile names the object in the span, and the span in the log.
func describeReconcile(ctx context.Context, span trace.Span, request any) context.Context {
	if named, ok := request.(reconcile.Request); ok {
		setObject(span, named.Namespace, named.Name)
	} else if name, ok := request.(toolscache.ObjectName); ok {
		setObject(span, name.Namespace, name.Name)
	} else if text, ok := textOf(request); ok {
		setObject(span, "", text)
	}
	ids := span.SpanContext()
	logger := log.FromContext(ctx, "trace_id", ids.TraceID().String(), "span_id", ids.SpanID().String())
	return log.IntoContext(ctx, logger)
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
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(
		attribute.String("stalewatch.requeue.interval", interval),
		attribute.Float64("stalewatch.requeue.delay_seconds", after.Seconds()),
	)
}

func setCorrectedReads(span trace.Span, count int64) {
	if count > 0 && span.IsRecording() {
		span.SetAttributes(attribute.Int64("stalewatch.corrected_reads", count))
	}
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
func startWaitSpan(ctx context.Context, scope *scope, missing *ownWrite, identity []attribute.KeyValue) trace.Span {
	_, span := tracer.Start(ctx, "wait for "+scope.Resource)
	span.SetAttributes(identity...)
	span.SetAttributes(waitReason.String("stale_cache"))
	span.SetAttributes(attribute.String("stalewatch.resource", resourceName(scope.GroupVersionResource)))
	if missing.isDeletion {
		span.SetAttributes(attribute.String("stalewatch.wait.deleted_uid", string(missing.uid)))
	} else if missing.version > 0 {
		span.SetAttributes(attribute.String("stalewatch.wait.version", strconv.FormatUint(missing.version, 10)))
	}
	return span
}

var noSpan trace.Span = noop.Span{}

// startRequestSpan traces only the requests of a recorded reconcile.
func startRequestSpan(request *http.Request, target target) trace.Span {
	ctx := request.Context()
	if !trace.SpanFromContext(ctx).IsRecording() || runFrom(ctx) == nil {
		return noSpan
	}
	name := strings.TrimSuffix(verbOf(request.Method, target)+" "+target.Resource+"/"+target.subresource, "/")
	_, span := tracer.Start(ctx, name, trace.WithSpanKind(trace.SpanKindClient), httpAttributes(request))
	span.SetAttributes(attribute.String("stalewatch.resource", resourceName(target.GroupVersionResource)))
	setObject(span, target.namespace, target.name)
	return span
}

// httpAttributes has what https://opentelemetry.io/docs/specs/semconv/http/http-spans/ requires at the start of a span.
// The URL lacks credentials and the query, whose selectors can have any value.
func httpAttributes(request *http.Request) trace.SpanStartOption {
	address := url.URL{Scheme: request.URL.Scheme, Host: request.URL.Host, Path: request.URL.Path}
	port, err := strconv.Atoi(address.Port())
	if err != nil {
		port = defaultPorts[address.Scheme]
	}
	return trace.WithAttributes(
		attribute.String("http.request.method", request.Method),
		attribute.String("server.address", address.Hostname()),
		attribute.Int("server.port", port),
		attribute.String("url.full", address.String()),
	)
}

var defaultPorts = map[string]int{"http": 80, "https": 443}

func endRequestSpan(span trace.Span, response *http.Response, err error) {
	if response != nil && span.IsRecording() {
		span.SetAttributes(attribute.Int("http.response.status_code", response.StatusCode))
	}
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
