// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

// attempt sends one request of the informer. client-go repeats a request up to ten times before the source learns of
// the error, which can take minutes. So the failures that it repeats are noted here.
func (i *informer) attempt(request *http.Request, next http.RoundTripper) (*http.Response, error) {
	if query := request.URL.Query(); query.Has("watch") && i.cluster.renews {
		i.connection.Store(nil)
		trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { i.connection.Store(&got.Conn) }}
		request = request.WithContext(httptrace.WithClientTrace(request.Context(), trace))
		// A dead watch may not even get its headers.
		if seconds, _ := strconv.Atoi(query.Get("timeoutSeconds")); seconds > 0 {
			overdue := time.AfterFunc(time.Duration(seconds)*time.Second+i.grace(), i.closeConnection)
			defer overdue.Stop()
		}
	}
	response, err := next.RoundTrip(request)
	if err != nil {
		// The HTTP client wraps the error in the same way.
		i.health.fail(failureOf(&url.Error{Op: request.Method, URL: request.URL.Redacted(), Err: err}), time.Now())
	} else if response.StatusCode >= http.StatusTooManyRequests && response.Header.Get("Retry-After") != "" {
		i.health.fail(failureOf(errorOf(response)), time.Now())
	}
	return response, err
}

func errorOf(response *http.Response) error {
	status := metav1.Status{Code: int32(response.StatusCode), Message: http.StatusText(response.StatusCode)}
	if body, err := bufferBody(response); err == nil {
		// The body from a gateway is no Status, and changes nothing.
		_, _, _ = scheme.Codecs.UniversalDeserializer().Decode(body, nil, &status)
	}
	return &apierrors.StatusError{ErrStatus: status}
}

// closeConnection makes the next watch use a new connection. Other requests on the old one fail, and watches resume.
func (i *informer) closeConnection() {
	if connection := i.connection.Swap(nil); connection != nil {
		i.cluster.logger.Info("Closing the connection of a dead watch", "type", i.kind)
		_ = (*connection).Close()
	}
}
