// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"net/http"
	"slices"
	"strings"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// transport sees the response to each write, and the requests of informers. Unlike a wrapper of client.Client, it does
// not depend on which methods a version of controller-runtime has, and also covers clientsets.
type transport struct {
	cluster *cluster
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
	t.cluster.noteResponse(request, response, err)
	return response, err
}

func (t *transport) route(request *http.Request) (*http.Response, error) {
	if isOwnList(request) {
		return t.next.RoundTrip(request)
	}
	if request.Method == http.MethodGet {
		if sender, unmarked := t.cluster.senderOf(request); sender != nil {
			return sender.roundTrip(unmarked, t.cluster.group, t.next)
		}
	}
	target, isResource := parseTarget(strings.TrimPrefix(request.URL.Path, t.cluster.pathPrefix))
	if !isResource || request.URL.Host != t.cluster.host {
		return t.next.RoundTrip(request)
	}
	if t.cluster.relays != nil {
		if response, isRelayed, err := t.cluster.relays.roundTrip(request, target, t.next); isRelayed {
			return response, err
		}
	}
	isStream := slices.Contains(connections, target.subresource) ||
		(request.Method == http.MethodGet && request.URL.Query().Has("watch"))
	if isStream {
		return t.next.RoundTrip(request)
	}
	span := noSpan
	if runFrom(request.Context()) != nil {
		span = startRequestSpan(request, target)
	}
	response, err := t.cluster.writes.roundTrip(request, target, t.next)
	endRequestSpan(span, response, err)
	return response, err
}

// wrapTransport doesn't wrap twice, because a further cache often gets the manager's rest.Config or HTTP client.
func (c *cluster) wrapTransport(next http.RoundTripper) http.RoundTripper {
	for inner, isWrapper := next.(utilnet.RoundTripperWrapper); isWrapper; {
		if own, isOwn := inner.(*transport); isOwn && own.cluster.root() == c.root() {
			return next
		}
		inner, isWrapper = inner.WrappedRoundTripper().(utilnet.RoundTripperWrapper)
	}
	return &transport{cluster: c, next: next}
}

// wrapClient leaves nil as it is, so that the manager creates a client from its configuration.
func (c *cluster) wrapClient(httpClient *http.Client) *http.Client {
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
