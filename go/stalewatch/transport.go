// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// transport sees the response to each write, and the requests of informers. Unlike a wrapper of client.Client, it does
// not depend on which methods a version of controller-runtime has, and also covers clientsets.
type transport struct {
	cluster *cluster
	next    http.RoundTripper
}

var (
	// connections are subresources that open a stream, and change no object.
	connections = []string{"attach", "exec", "log", "portforward", "proxy"}
	// reviewGroups have only types whose create asks a question, and stores nothing.
	reviewGroups = []string{"authentication.k8s.io", "authorization.k8s.io"}
	leases       = schema.GroupResource{Group: "coordination.k8s.io", Resource: "leases"}
)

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
	if request.Method == http.MethodGet {
		if sender, unmarked := t.cluster.senderOf(request); sender != nil {
			return t.sendForInformer(unmarked, sender)
		}
	}
	target, isResource := parseTarget(strings.TrimPrefix(request.URL.Path, t.cluster.pathPrefix))
	if !isResource || request.URL.Host != t.cluster.host {
		return t.next.RoundTrip(request)
	}
	if response, isRelayed, err := t.relay(request, target); isRelayed {
		return response, err
	}
	isStream := slices.Contains(connections, target.subresource) ||
		(request.Method == http.MethodGet && request.URL.Query().Has("watch"))
	if isStream {
		return t.next.RoundTrip(request)
	}
	span := startRequestSpan(request, target)
	response, err := t.send(request, target)
	endRequestSpan(span, response, err)
	return response, err
}

// sendForInformer learns from a list or a watch which objects the informer holds, and where they come from.
func (t *transport) sendForInformer(request *http.Request, sent *call) (*http.Response, error) {
	sender := sent.informer
	// An informer that keeps no scope is not followed, which observeCall logs.
	if scope, err := t.cluster.parseScope(request.URL); err == nil && request.URL.Host == t.cluster.host {
		if isFirst := sender.scope.Swap(scope) == nil; isFirst {
			t.cluster.createCacheSeries(scope)
			sender.createGateCounters()
		}
	}
	if request.URL.Query().Get("resourceVersion") == scopeOnlyVersion {
		return jsonResponse(request, http.StatusOK), nil
	}
	if sender.scope.Load() != nil {
		request = sender.firstList.prepare(sender, request)
	}
	apiPath := strings.TrimPrefix(request.URL.Path, t.cluster.pathPrefix)
	response, err := sent.attempt(request, t.next)
	if err == nil {
		sender.server.Store(serverOf(answeredURL(request, response), apiPath))
	}
	return response, err
}

func (t *transport) send(request *http.Request, written target) (*http.Response, error) {
	if request.Method == http.MethodGet {
		return t.next.RoundTrip(request)
	}
	options := deleteOptionsOf(request, written)
	if storesNothing(request, written, options) {
		return t.next.RoundTrip(request)
	}
	var recipients []*ownWrite
	for _, informer := range t.cluster.informersFor(written) {
		sent := informer.beginWrite(written)
		defer informer.overlay.endFlight(sent.flight)
		recipients = append(recipients, sent)
	}

	apiPath := strings.TrimPrefix(request.URL.Path, t.cluster.pathPrefix)
	addressed := serverOf(request.URL, apiPath)
	response, err := t.next.RoundTrip(request)
	if err == nil && isRefusal(request, written, response.StatusCode) {
		return response, nil
	}
	// A wrapper in the rest.Config may have sent the write elsewhere. It may do the same with the informers' requests.
	if server := serverOf(answeredURL(request, response), apiPath); server != addressed {
		recipients = slices.DeleteFunc(recipients, func(each *ownWrite) bool { return each.informer.server.Load() != server })
	}

	isSuccess := err == nil && response.StatusCode < http.StatusMultipleChoices
	writes := unknownWrite(written)
	if isSuccess && len(recipients) > 0 {
		var body []byte
		if body, err = bufferBody(response); err == nil {
			writes = parseWrites(request.Method, written, options, body)
		} else {
			response = nil
		}
	}
	run := runFrom(request.Context())
	if isSuccess && run != nil && !changesNothing(writes, recipients) {
		run.hasChanged.Store(true)
		run.origins.wrote(writes)
	}
	if len(recipients) > 0 {
		announce(run, written, writes, recipients, isSuccess)
	}
	return response, err
}

// announce tells the informers to expect the writes, and the reconcile to wait for them. run may be nil.
func announce(run *run, written target, writes []write, recipients []*ownWrite, isSuccess bool) {
	var missing []*ownWrite
	for _, sent := range recipients {
		each := sent.informer
		// The version is served again, as after a new installation of its CRD. The informer's next retry will succeed.
		if isSuccess && each.scope.Load().Version == written.Version {
			each.isUnserved.Store(false)
		}
		// The write is still evidence about the watch, even if no reconcile could read its result from this informer.
		if awaited := sent.answer(writes); each.isReadLive == nil || !each.isReadLive.Load() {
			missing = append(missing, awaited...)
		}
	}
	resource := written.GroupResource()
	// Leader election renews its Lease outside of any reconcile, which is no mistake of the program.
	if run == nil && resource == leases {
		return
	}
	if run == nil || !run.adopt(resource, missing) {
		unattributedWrites.WithLabelValues(run.controllerName(), resource.Group, resource.Resource).Inc()
	}
}

// storesNothing is true for a dry run, a review and the request for a token.
func storesNothing(request *http.Request, written target, options *metav1.DeleteOptions) bool {
	isDryRun := len(options.DryRun) > 0 || (request.URL.RawQuery != "" && request.URL.Query().Has("dryRun"))
	isToken := written.Group == "" && written.subresource == "token"
	return isDryRun || isToken || slices.Contains(reviewGroups, written.Group)
}

// isRefusal says whether a status proves that nothing has changed. The delete of a collection can fail halfway.
func isRefusal(request *http.Request, written target, status int) bool {
	if request.Method == http.MethodDelete && written.name == "" {
		return status == http.StatusTooManyRequests
	}
	return status >= http.StatusMultipleChoices && status < http.StatusInternalServerError
}

// changesNothing is true if no object was written, or if the response has a version that was cached beforehand.
func changesNothing(writes []write, recipients []*ownWrite) bool {
	if len(writes) != 1 {
		return len(writes) == 0
	}
	only := writes[0]
	return only.shows == nil && only.version > 0 && slices.ContainsFunc(recipients, func(each *ownWrite) bool {
		return each.before != nil && versionOf(each.before) == only.version
	})
}

// answeredURL returns where the request has really gone, as far as the response tells. The response may be nil.
func answeredURL(request *http.Request, response *http.Response) *url.URL {
	if response != nil && response.Request != nil && response.Request.URL != nil {
		return response.Request.URL
	}
	return request.URL
}

// serverOf returns the host, and the path before that of the API, by which a gateway may select a cluster.
// That prefix may itself contain /apis/. apiPath is the path that the client has asked for, without any prefix.
func serverOf(address *url.URL, apiPath string) string {
	prefix, isIntact := strings.CutSuffix(address.Path, apiPath)
	if !isIntact {
		// A wrapper has also changed the rest, such as the namespace.
		prefix = prefix[:max(0, strings.LastIndex(prefix, "/apis/"), strings.LastIndex(prefix, "/api/v1/"))]
	}
	return address.Host + prefix
}

// bufferBody reads the body, and lets the client read it again.
func bufferBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(bytes.NewReader(body))
	return body, err
}
