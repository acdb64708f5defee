// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"errors"
	"net"
	"net/http"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// failure is what an error of a list or a watch means.
type failure struct {
	// reason is that of a stale cache. It is empty if the error is part of the protocol.
	reason string
	// label is the value of "reason" in the counters of failed lists and restarted watches.
	label   string
	message string
}

// These labels differ from the reason of their failure.
const (
	labelDecodeError     = "decode_error"
	labelExpired         = "expired"
	labelRejected        = "rejected"
	labelVersionTooLarge = "version_too_large"
)

var failureLabels = []string{
	reasonUnreachable, reasonThrottled, reasonServerError, labelVersionTooLarge, labelExpired, reasonUnauthorized,
	reasonForbidden, "not_found", labelRejected, labelDecodeError,
}

var (
	// client-go reports a response that breaks off like one that it cannot decode, and keeps only the error's text.
	brokenResponse = regexp.MustCompile(
		`watch stream: (http2?: |net/http: |stream error|connection error|read tcp|context |(local|remote) error)` +
			`|error when reading response body`)
	// client-go wraps the errors of credential plugins and of the OIDC provider like those of the network.
	missingCredentials = regexp.MustCompile(
		`getting credentials: |failed to refresh token: |cannot refresh without refresh-token` +
			`|remote error: tls: (.*certificate|access denied)`)
	conversionError = regexp.MustCompile(`conversion webhook for \S+`)
)

// failureOf follows the same rules as the TypeScript library. The tests of both read testdata/failure-reasons.json.
func failureOf(err error) failure {
	reason, label := classify(err)
	if conversionError.MatchString(err.Error()) {
		reason = reasonConversion
	}
	return failure{reason: reason, label: label, message: err.Error()}
}

func classify(err error) (reason, label string) {
	var status apierrors.APIStatus
	var network net.Error
	isNetwork := errors.As(err, &network)
	switch text := err.Error(); {
	case isNetwork && missingCredentials.MatchString(text):
		return reasonUnauthorized, reasonUnauthorized
	case isNetwork, brokenResponse.MatchString(text):
		return reasonUnreachable, "unreachable"
	case !errors.As(err, &status), strings.Contains(text, "unable to decode an event from the watch stream"):
		return reasonUndecodable, labelDecodeError
	case apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge):
		return reasonServerError, labelVersionTooLarge
	}
	switch code := status.Status().Code; {
	case code == http.StatusGone:
		return "", labelExpired
	case code == http.StatusUnauthorized:
		return reasonUnauthorized, reasonUnauthorized
	case code == http.StatusForbidden:
		return reasonForbidden, "forbidden"
	case code == http.StatusNotFound:
		return reasonNotServed, "not_found"
	case code == http.StatusTooManyRequests:
		return reasonThrottled, "throttled"
	case code < http.StatusBadRequest: // client-go reports an unknown content type with the status of the response.
		return reasonUndecodable, labelDecodeError
	case code < http.StatusInternalServerError:
		return reasonServerError, labelRejected
	default:
		return reasonServerError, "server_error"
	}
}

// mayRefuseWatchList is true for the answers of an API server that sends no initial events. client-go lists instead.
func (f failure) mayRefuseWatchList() bool {
	return f.reason == reasonServerError && f.label != labelVersionTooLarge
}

// refusesListing is true if the version of an exact list has expired or lies in the future, or if an aggregated API
// doesn't support such lists or their selectors.
func (f failure) refusesListing() bool {
	return f.label == labelExpired || f.label == labelVersionTooLarge || f.label == labelRejected
}

// isOverload is true if the API server has answered, and may well succeed in a moment.
func (f failure) isOverload() bool {
	return f.label == reasonThrottled || f.label == reasonServerError || f.label == labelVersionTooLarge
}

// isRefusal is true if the API server would reject the same request again.
func (f failure) isRefusal() bool {
	return f.reason == reasonForbidden || f.label == labelRejected
}
