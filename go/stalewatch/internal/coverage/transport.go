// SPDX-License-Identifier: Apache-2.0

package coverage

import (
	"net/http"
	"slices"
	"strings"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// transport sees the response to each write, and the requests of informers. Unlike a wrapper of client.Client, it does
// not depend on which methods a version of controller-runtime has, and also covers clientsets.
type transport struct {
	cluster *Cluster
	next    http.RoundTripper
}

// connections are subresources that open a stream, and change no object.
var connections = []string{"attach", "exec", "log", "portforward", "proxy"}

// WrappedRoundTripper lets client-go reach the TLS configuration and the idle connections.
func (t *transport) WrappedRoundTripper() http.RoundTripper {
	return t.next
}

func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.route(request)
	t.cluster.NoteResponse(request, response, err)
	return response, err
}

func (t *transport) route(request *http.Request) (*http.Response, error) {
	if apiserver.IsOwnList(request) {
		return t.next.RoundTrip(request)
	}
	if request.Method == http.MethodGet {
		if sender, unmarked := t.cluster.SenderOf(request); sender != nil {
			return sender.RoundTrip(unmarked, t.cluster.Group, t.next)
		}
	}
	target, isResource := apiserver.ParseTarget(strings.TrimPrefix(request.URL.Path, t.cluster.PathPrefix))
	isOurs := isResource && request.URL.Host == t.cluster.Host
	if isOurs && t.cluster.relays != nil {
		if response, isRelayed, err := t.cluster.relays.RoundTrip(request, target, t.next); isRelayed {
			return response, err
		}
	}
	isWatch := request.Method == http.MethodGet && request.URL.Query().Has("watch")
	if isWatch && t.cluster.relays != nil && healing.IsInformersWatch(request) {
		return t.cluster.SendUncovered(request, t.next)
	}
	if !isOurs || isWatch || slices.Contains(connections, target.Subresource) {
		return t.next.RoundTrip(request)
	}
	span := telemetry.NoSpan
	if ownwrites.RunFrom(request.Context()) != nil {
		span = telemetry.StartRequestSpan(request, target)
	}
	response, err := t.cluster.Writes.RoundTrip(request, target, t.next)
	telemetry.EndRequestSpan(span, response, err)
	return response, err
}

// wrapTransport doesn't wrap twice, because a further cache often gets the manager's rest.Config or HTTP client.
func (c *Cluster) wrapTransport(next http.RoundTripper) http.RoundTripper {
	for inner, isWrapper := next.(utilnet.RoundTripperWrapper); isWrapper; {
		if own, isOwn := inner.(*transport); isOwn && own.cluster.Root() == c.Root() {
			return next
		}
		inner, isWrapper = inner.WrappedRoundTripper().(utilnet.RoundTripperWrapper)
	}
	return &transport{cluster: c, next: next}
}

// WrapClient leaves nil as it is, so that the manager creates a client from its configuration.
func (c *Cluster) WrapClient(httpClient *http.Client) *http.Client {
	if httpClient == nil {
		return nil
	}
	wrapped := *httpClient
	if wrapped.Transport == nil {
		wrapped.Transport = http.DefaultTransport
	}
	wrapped.Transport = c.wrapTransport(wrapped.Transport)
	return &wrapped
}
