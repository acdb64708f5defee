// SPDX-License-Identifier: Apache-2.0

package telemetry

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

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

// Tracer follows the first provider that the application passes to otel.SetTracerProvider.
var Tracer = otel.Tracer("stalewatch")

const WaitReason = attribute.Key("stalewatch.wait.reason")

var (
	firstProviderType = reflect.TypeOf(otel.GetTracerProvider())
	// HasRecorded shows a provider that was set even before this package was initialized.
	HasRecorded atomic.Bool
)

func HasTracerProvider() bool {
	return HasRecorded.Load() || reflect.TypeOf(otel.GetTracerProvider()) != firstProviderType
}

// IdentityOf returns what a reconcile and its waits share. Jaeger matches the tags and the duration of a single span.
func IdentityOf(controller string, request any) []attribute.KeyValue {
	identity := []attribute.KeyValue{attribute.String("stalewatch.controller", controller)}
	if text, ok := TextOf(request); ok {
		return append(identity, attribute.String("stalewatch.key", strings.TrimPrefix(text, "/")))
	}
	return identity
}

func TextOf(request any) (string, bool) {
	if printable, ok := request.(fmt.Stringer); ok {
		return printable.String(), true
	}
	text, ok := request.(string)
	return text, ok
}

func SetObject(span trace.Span, namespace, name string) {
	if namespace != "" {
		span.SetAttributes(attribute.String("k8s.namespace.name", namespace))
	}
	if name != "" {
		span.SetAttributes(attribute.String("stalewatch.object.name", name))
	}
}

func ErrorType(err error) string {
	if err == ErrPanic {
		return "panic"
	}
	if reason := apierrors.ReasonForError(err); reason != "" {
		return string(reason)
	}
	return fmt.Sprintf("%T", err)
}

func SetError(span trace.Span, kind string) {
	span.SetAttributes(attribute.String("error.type", kind))
	span.SetStatus(codes.Error, kind)
}

var NoSpan trace.Span = noop.Span{}

// StartRequestSpan is for the requests of a reconcile, and does nothing unless that is recorded.
func StartRequestSpan(request *http.Request, target apiserver.Target) trace.Span {
	ctx := request.Context()
	if !trace.SpanFromContext(ctx).IsRecording() {
		return NoSpan
	}
	name := strings.TrimSuffix(verbOf(request.Method, target)+" "+target.Resource+"/"+target.Subresource, "/")
	_, span := Tracer.Start(ctx, name, trace.WithSpanKind(trace.SpanKindClient), httpAttributes(request))
	span.SetAttributes(attribute.String("stalewatch.resource", apiserver.ResourceName(target.GroupVersionResource)))
	SetObject(span, target.Namespace, target.Name)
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

func EndRequestSpan(span trace.Span, response *http.Response, err error) {
	if response != nil && span.IsRecording() {
		span.SetAttributes(attribute.Int("http.response.status_code", response.StatusCode))
	}
	if err != nil {
		SetError(span, ErrorType(err))
	} else if response.StatusCode >= http.StatusBadRequest {
		SetError(span, strconv.Itoa(response.StatusCode))
	}
	span.End()
}

func verbOf(method string, target apiserver.Target) string {
	switch {
	case method == http.MethodPost:
		return "create"
	case method == http.MethodPut:
		return "update"
	case method == http.MethodGet && target.Name == "":
		return "list"
	case method == http.MethodDelete && target.Name == "":
		return "deletecollection"
	default:
		return strings.ToLower(method)
	}
}

var ErrPanic = errors.New("the reconcile has panicked")
