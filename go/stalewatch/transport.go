package stalewatch

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// transport sees the response to each write. Unlike a wrapper of client.Client, it does not depend on which methods a version has, and
// also covers clientsets.
type transport struct {
	cluster *cluster
	next    http.RoundTripper
}

// These subresources change no object.
var connections = []string{"attach", "exec", "log", "portforward", "proxy"}

// WrappedRoundTripper lets client-go reach the TLS configuration and the idle connections.
func (t *transport) WrappedRoundTripper() http.RoundTripper {
	return t.next
}

func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	target, isResource := parseTarget(strings.TrimPrefix(request.URL.Path, t.cluster.pathPrefix))
	if !isResource || request.URL.Host != t.cluster.host || slices.Contains(connections, target.subresource) {
		return t.next.RoundTrip(request)
	}
	if request.Method == http.MethodGet {
		query := request.URL.Query()
		if query.Get("resourceVersion") == probeVersion {
			t.cluster.probed.Store(request.URL)
			header := http.Header{"Content-Type": {"application/json"}}
			return &http.Response{StatusCode: http.StatusOK, Header: header, Body: http.NoBody, Request: request}, nil
		}
		if query.Has("watch") {
			return t.next.RoundTrip(request)
		}
	}
	span := startRequestSpan(request, target)
	response, err := t.send(request, target)
	endRequestSpan(span, response, err)
	return response, err
}

func (t *transport) send(request *http.Request, written target) (*http.Response, error) {
	if request.Method == http.MethodGet || isDryRun(request, written) {
		return t.next.RoundTrip(request)
	}
	informers := t.cluster.informersFor(written)
	// The response to an eviction has no UID, and by then the cache may hold a successor with the same name.
	cachedUIDs := make([]types.UID, len(informers))
	for index, informer := range informers {
		if cached := informer.get(written.key()); cached != nil {
			cachedUIDs[index] = cached.GetUID()
		}
	}

	response, err := t.next.RoundTrip(request)
	isSuccess := err == nil && response.StatusCode < http.StatusMultipleChoices
	if isRefused := err == nil && !isSuccess && response.StatusCode < http.StatusInternalServerError; isRefused {
		return response, nil
	}
	var body []byte
	if isSuccess && len(informers) > 0 {
		if body, err = bufferBody(response); err != nil {
			response = nil
		}
	}

	run := runFrom(request.Context())
	if isSuccess && run != nil {
		run.hasWritten.Store(true)
	}
	var missing []*missingWrite
	for index, informer := range informers {
		writes := unknownWrite(written)
		if isSuccess && err == nil {
			writes = parseWrites(request.Method, written, cachedUIDs[index], body)
		}
		missing = append(missing, informer.await(writes)...)
	}
	if len(informers) > 0 && (run == nil || !run.adopt(written.GroupResource(), missing)) {
		unattributedWrites.WithLabelValues(run.controllerName(), written.Group, written.Resource).Inc()
	}
	return response, err
}

// bufferBody reads the body, and lets the client read it again.
func bufferBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(bytes.NewReader(body))
	return body, err
}
