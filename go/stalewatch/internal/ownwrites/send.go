// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

var (
	// reviewGroups have only types whose create asks a question, and stores nothing.
	reviewGroups = []string{"authentication.k8s.io", "authorization.k8s.io"}
	Leases       = schema.GroupResource{Group: "coordination.k8s.io", Resource: "leases"}
)

// RoundTrip passes a request on, and follows what it writes.
func (k *Tracker) RoundTrip(
	request *http.Request, written apiserver.Target, next http.RoundTripper,
) (*http.Response, error) {
	if request.Method == http.MethodGet {
		return next.RoundTrip(request)
	}
	options := deleteOptionsOf(request, written)
	if storesNothing(request, written, options) {
		return next.RoundTrip(request)
	}
	var recipients []*Row
	for _, each := range k.tablesFor(written) {
		sent := each.beginWrite(written)
		defer each.overlay.endFlight(sent.flight)
		recipients = append(recipients, sent)
	}

	apiPath := strings.TrimPrefix(request.URL.Path, k.group.PathPrefix)
	addressed := apiserver.ServerOf(request.URL, apiPath)
	response, err := next.RoundTrip(request)
	if err == nil && isRefusal(request, written, response.StatusCode) {
		return response, nil
	}
	// A wrapper in the rest.Config may have sent the write elsewhere. It may do the same with the informers' requests.
	if server := apiserver.ServerOf(apiserver.AnsweredURL(request, response), apiPath); server != addressed {
		recipients = slices.DeleteFunc(recipients, func(each *Row) bool {
			return each.table.informer.Server.Load() != server
		})
	}

	isSuccess := err == nil && response.StatusCode < http.StatusMultipleChoices
	writes := unknownWrite(written)
	if isSuccess && len(recipients) > 0 {
		var body []byte
		if body, err = apiserver.BufferBody(response); err == nil {
			writes = parseWrites(request.Method, written, options, body)
		} else {
			response = nil
		}
	}
	run := RunFrom(request.Context())
	if isSuccess && run != nil && !changesNothing(writes, recipients) {
		run.HasChanged.Store(true)
		for _, each := range writes {
			run.Origins.Wrote(each.version)
		}
	}
	if len(recipients) > 0 {
		announce(run, written, writes, recipients, isSuccess)
	}
	return response, err
}

// announce tells the informers to expect the writes, and the reconcile to wait for them. run may be nil.
func announce(run *Run, written apiserver.Target, writes []write, recipients []*Row, isSuccess bool) {
	var missing []*Row
	for _, sent := range recipients {
		each := sent.table.informer
		// The version is served again, as after a new installation of its CRD. The informer's next retry will succeed.
		if isSuccess && each.Scope.Load().Version == written.Version {
			each.IsUnserved.Store(false)
		}
		// The write is still evidence about the watch, even if no reconcile could read its result from this informer.
		if awaited := sent.answer(writes); sent.table.isRead() {
			missing = append(missing, awaited...)
		}
	}
	resource := written.GroupResource()
	// Leader election renews its Lease outside of any reconcile, which is no mistake of the program.
	if run == nil && resource == Leases {
		return
	}
	if run == nil || !run.adopt(resource, missing) {
		telemetry.UnattributedWrites.WithLabelValues(run.controllerName(), resource.Group, resource.Resource).Inc()
	}
}

// storesNothing is true for a dry run, a review and the request for a token.
func storesNothing(request *http.Request, written apiserver.Target, options *metav1.DeleteOptions) bool {
	isDryRun := len(options.DryRun) > 0 || (request.URL.RawQuery != "" && request.URL.Query().Has("dryRun"))
	isToken := written.Group == "" && written.Subresource == "token"
	return isDryRun || isToken || slices.Contains(reviewGroups, written.Group)
}

// isRefusal says whether a status proves that nothing has changed. The delete of a collection can fail halfway.
func isRefusal(request *http.Request, written apiserver.Target, status int) bool {
	if request.Method == http.MethodDelete && written.Name == "" {
		return status == http.StatusTooManyRequests
	}
	return status >= http.StatusMultipleChoices && status < http.StatusInternalServerError
}

// changesNothing is true if no object was written, or if the response has a version that was cached beforehand.
func changesNothing(writes []write, recipients []*Row) bool {
	if len(writes) != 1 {
		return len(writes) == 0
	}
	only := writes[0]
	return only.shows == nil && only.version > 0 && slices.ContainsFunc(recipients, func(each *Row) bool {
		return each.before != nil && apiserver.VersionOf(each.before) == only.version
	})
}
