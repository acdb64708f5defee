// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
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

func setObject(span trace.Span, namespace, name string) {
	if namespace != "" {
		span.SetAttributes(attribute.String("k8s.namespace.name", namespace))
	}
	if name != "" {
		span.SetAttributes(attribute.String("stalewatch.object.name", name))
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

var noSpan trace.Span = noop.Span{}

// startRequestSpan is for the requests of a reconcile, and does nothing unless that is recorded.
func startRequestSpan(request *http.Request, target target) trace.Span {
	ctx := request.Context()
	if !trace.SpanFromContext(ctx).IsRecording() {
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

var errPanic = errors.New("the reconcile has panicked")
