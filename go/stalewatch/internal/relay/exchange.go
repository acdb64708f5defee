// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// exchange is one request of a relayed reflector. It reaches the relay's own List and Watch through their context.
type exchange struct {
	owner   *Relays
	next    http.RoundTripper
	request *http.Request
	number  int
	// answers receives what the API server has answered, so that client-go can deal with any failure as it always does.
	answers chan answered
}

type answered struct {
	response *http.Response
	err      error
}

type exchangeKey struct{}

func (e *exchange) start() context.Context {
	e.answers = make(chan answered, 1)
	return context.WithValue(e.request.Context(), exchangeKey{}, e)
}

// send returns an error for any status but 200. Unless the request is a renewal, it passes a failure on to answers.
func (e *exchange) send(ctx context.Context, options metav1.ListOptions) (*http.Response, error) {
	request := e.request.Clone(ctx)
	request.URL.RawQuery = withOptions(request.URL.Query(), options).Encode()
	sent := ctx.Value(healing.CallKey{}).(*healing.Call)
	if sent.IsRenewal {
		request.Header.Del("Authorization")
		response, err := e.owner.Client.Transport.RoundTrip(request)
		return response, apiserver.ErrorIn(request, response, err)
	}
	response, err := sent.RoundTrip(request, e.owner.Group, e.next)
	failed := apiserver.ErrorIn(request, response, err)
	// If only the package has canceled the request, a renewal has taken its place.
	if isReplaced := ctx.Err() != nil && e.request.Context().Err() == nil; failed != nil && !isReplaced {
		e.answers <- answered{response, err}
	}
	return response, failed
}

// withOptions sets the options that the package changes, and keeps any that this version of client-go may have added.
func withOptions(query url.Values, options metav1.ListOptions) url.Values {
	for name, value := range map[string]string{
		"resourceVersion":      options.ResourceVersion,
		"resourceVersionMatch": string(options.ResourceVersionMatch),
	} {
		if query.Set(name, value); value == "" {
			query.Del(name)
		}
	}
	if options.SendInitialEvents == nil {
		query.Del("sendInitialEvents")
	}
	if options.TimeoutSeconds != nil {
		query.Set("timeoutSeconds", strconv.FormatInt(*options.TimeoutSeconds, 10))
	}
	return query
}

func isProtobuf(response *http.Response) bool {
	return strings.Contains(response.Header.Get(apiserver.ContentType), "protobuf")
}

// fail hands a failure to the reflector. After a redirect, its requests go somewhere else, where we can't follow.
func (r *relay) fail(sent *exchange, failed answered) (*http.Response, error) {
	if failed.err == nil && failed.response.StatusCode < http.StatusBadRequest {
		r.end(sent.number, 0)
	} else {
		r.end(sent.number, dormantAfter)
	}
	return failed.response, failed.err
}
