// SPDX-License-Identifier: Apache-2.0

package apiserver

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
)

// ErrorOf returns the error for a response with a status of failure, and leaves its body readable.
func ErrorOf(response *http.Response) error {
	status := metav1.Status{Code: int32(response.StatusCode), Message: http.StatusText(response.StatusCode)}
	if body, err := BufferBody(response); err == nil {
		// The body from a gateway is no Status, and changes nothing.
		_, _, _ = scheme.Codecs.UniversalDeserializer().Decode(body, nil, &status)
	}
	if seconds, err := strconv.ParseInt(response.Header.Get("Retry-After"), 10, 32); err == nil && status.Details == nil {
		status.Details = &metav1.StatusDetails{RetryAfterSeconds: int32(seconds)}
	}
	return &apierrors.StatusError{ErrStatus: status}
}

// ErrorIn returns what client-go's REST client would.
func ErrorIn(request *http.Request, response *http.Response, err error) error {
	switch {
	case err != nil:
		return &url.Error{Op: request.Method, URL: request.URL.Redacted(), Err: err}
	case response.StatusCode != http.StatusOK:
		return ErrorOf(response)
	default:
		return nil
	}
}

// BufferBody reads the body, and lets the client read it again.
func BufferBody(response *http.Response) ([]byte, error) {
	body, err := io.ReadAll(response.Body)
	_ = response.Body.Close()
	response.Body = io.NopCloser(bytes.NewReader(body))
	return body, err
}

// AnsweredURL returns where the request has really gone, as far as the response tells. The response may be nil.
func AnsweredURL(request *http.Request, response *http.Response) *url.URL {
	if response != nil && response.Request != nil && response.Request.URL != nil {
		return response.Request.URL
	}
	return request.URL
}

// ServerOf returns the host, and the path before that of the API, by which a gateway may select a cluster.
// That prefix may itself contain /apis/. apiPath is the path that the client has asked for, without any prefix.
func ServerOf(address *url.URL, apiPath string) string {
	prefix, isIntact := strings.CutSuffix(address.Path, apiPath)
	if !isIntact {
		// A wrapper has also changed the rest, such as the namespace.
		prefix = prefix[:max(0, strings.LastIndex(prefix, "/apis/"), strings.LastIndex(prefix, "/api/v1/"))]
	}
	return address.Host + prefix
}

func JSONResponse(request *http.Request, status int) *http.Response {
	header := http.Header{ContentType: {runtime.ContentTypeJSON}}
	return &http.Response{StatusCode: status, Header: header, Body: http.NoBody, Request: request}
}
