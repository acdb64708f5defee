// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// Call is one list or watch of an informer. client-go may need several attempts for it.
type Call struct {
	informer *Informer
	// lifetime ends a watch, and is nil for a list. controller-runtime 0.20 doesn't pass any context on.
	lifetime context.Context
	// IsRenewal means that another watch is still open, so a failure says nothing about the cache.
	IsRenewal bool
	// needsNewConnection is true until the first attempt.
	needsNewConnection atomic.Bool
	// connection is the net.Conn of a renewal's last attempt.
	connection atomic.Pointer[net.Conn]
}

// attempt sends one request. client-go repeats a request up to ten times before the source learns of the error, which
// can take minutes. So the failures that it repeats are noted here.
func (c *Call) attempt(request *http.Request, next http.RoundTripper) (*http.Response, error) {
	if c.lifetime != nil {
		ctx, cancel := context.WithCancel(request.Context())
		context.AfterFunc(c.lifetime, cancel)
		request = request.WithContext(ctx)
	}
	if c.IsRenewal {
		if c.needsNewConnection.Swap(false) {
			retireConnection(request, next)
		}
		trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { c.connection.Store(&got.Conn) }}
		return next.RoundTrip(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	}
	response, err := next.RoundTrip(request)
	switch health := &c.informer.Health; {
	case errors.Is(request.Context().Err(), context.Canceled):
	case err != nil:
		// The HTTP client wraps the error in the same way.
		health.fail(cachestate.FailureOf(&url.Error{Op: request.Method, URL: request.URL.Redacted(), Err: err}), time.Now())
	case response.StatusCode >= http.StatusTooManyRequests && response.Header.Get("Retry-After") != "":
		health.fail(cachestate.FailureOf(apiserver.ErrorOf(response)), time.Now())
	}
	return response, err
}

// retireConnection makes later requests use a new connection. After a request with Close, Go's HTTP client starts no
// other on that connection, but lets those in flight finish. We don't need the response, so we cancel the request as
// soon as it's sent.
func retireConnection(request *http.Request, next http.RoundTripper) {
	ctx, cancel := context.WithCancel(request.Context())
	defer cancel()
	last := request.Clone(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: cancel}))
	last.Close = true
	if response, err := next.RoundTrip(last); err == nil {
		_ = response.Body.Close()
	}
}

// RoundTrip learns from a list or a watch which objects the informer holds, and where they come from.
func (c *Call) RoundTrip(request *http.Request, through *Group, next http.RoundTripper) (*http.Response, error) {
	sender := c.informer
	// An informer that keeps no scope is not followed, which observeCall logs.
	scope, err := apiserver.ParseScope(request.URL, through.PathPrefix)
	if err == nil && request.URL.Host == through.Host {
		if isFirst := sender.Scope.Swap(scope) == nil; isFirst {
			through.createCacheSeries(scope)
			sender.OnScope()
		}
	}
	if request.URL.Query().Get("resourceVersion") == scopeOnlyVersion {
		return apiserver.JSONResponse(request, http.StatusOK), nil
	}
	if sender.Scope.Load() != nil {
		request = sender.firstList.prepare(sender, request)
	}
	apiPath := strings.TrimPrefix(request.URL.Path, through.PathPrefix)
	response, err := c.attempt(request, next)
	if err == nil {
		sender.Server.Store(apiserver.ServerOf(apiserver.AnsweredURL(request, response), apiPath))
	}
	return response, err
}
