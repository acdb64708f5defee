// SPDX-License-Identifier: Apache-2.0

package cachestate

import (
	"errors"
	"net"
	"net/http"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Failure is what an error of a list or a watch means.
type Failure struct {
	// Reason is that of a stale cache. It is empty if the error is part of the protocol.
	Reason string
	// Label is the value of "reason" in the counters of failed lists and restarted watches.
	Label   string
	Message string
}

// These labels differ from the reason of their failure.
const (
	LabelDecodeError     = "decode_error"
	LabelExpired         = "expired"
	labelRejected        = "rejected"
	LabelVersionTooLarge = "version_too_large"
)

var FailureLabels = []string{
	ReasonUnreachable, ReasonThrottled, ReasonServerError, LabelVersionTooLarge, LabelExpired, ReasonUnauthorized,
	ReasonForbidden, "not_found", labelRejected, LabelDecodeError,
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

// FailureOf follows the same rules as the TypeScript library. The tests of both read testdata/failure-reasons.json.
func FailureOf(err error) Failure {
	reason, label := classify(err)
	if conversionError.MatchString(err.Error()) {
		reason = ReasonConversion
	}
	return Failure{Reason: reason, Label: label, Message: err.Error()}
}

func classify(err error) (reason, label string) {
	var status apierrors.APIStatus
	var network net.Error
	isNetwork := errors.As(err, &network)
	switch text := err.Error(); {
	case isNetwork && missingCredentials.MatchString(text):
		return ReasonUnauthorized, ReasonUnauthorized
	case isNetwork, brokenResponse.MatchString(text):
		return ReasonUnreachable, "unreachable"
	case !errors.As(err, &status), strings.Contains(text, "unable to decode an event from the watch stream"):
		return ReasonUndecodable, LabelDecodeError
	case apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge):
		return ReasonServerError, LabelVersionTooLarge
	}
	switch code := status.Status().Code; {
	case code == http.StatusGone:
		return "", LabelExpired
	case code == http.StatusUnauthorized:
		return ReasonUnauthorized, ReasonUnauthorized
	case code == http.StatusForbidden:
		return ReasonForbidden, "forbidden"
	case code == http.StatusNotFound:
		return ReasonNotServed, "not_found"
	case code == http.StatusTooManyRequests:
		return ReasonThrottled, "throttled"
	case code < http.StatusBadRequest: // client-go reports an unknown content type with the status of the response.
		return ReasonUndecodable, LabelDecodeError
	case code < http.StatusInternalServerError:
		return ReasonServerError, labelRejected
	default:
		return ReasonServerError, "server_error"
	}
}

// MayRefuseWatchList is true for the answers of an API server that sends no initial events. client-go lists instead.
func (f Failure) MayRefuseWatchList() bool {
	return f.Reason == ReasonServerError && f.Label != LabelVersionTooLarge
}

// RefusesListing is true if the version of an exact list has expired or lies in the future, or if an aggregated API
// doesn't support such lists or their selectors.
func (f Failure) RefusesListing() bool {
	return f.Label == LabelExpired || f.Label == LabelVersionTooLarge || f.Label == labelRejected
}

// IsOverload is true if the API server has answered, and may well succeed in a moment.
func (f Failure) IsOverload() bool {
	return f.Label == ReasonThrottled || f.Label == ReasonServerError || f.Label == LabelVersionTooLarge
}

// IsRefusal is true if the API server would reject the same request again.
func (f Failure) IsRefusal() bool {
	return f.Reason == ReasonForbidden || f.Label == labelRejected
}
