package cachestate

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	clientcmd "k8s.io/client-go/tools/clientcmd/api"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// failureRow is a row of failure-reasons.json, and the API server that fails in this way.
type failureRow struct {
	Name, Fault, Plugin, Reason, Label string

	Status   *metav1.Status
	Response struct {
		Code       int
		Type, Body string
	}
}

func (row failureRow) ServeHTTP(response http.ResponseWriter, _ *http.Request) {
	response.Header().Set("Content-Type", "application/json")
	switch {
	case row.Status != nil:
		status := *row.Status
		status.Kind, status.APIVersion, status.Status = "Status", "v1", metav1.StatusFailure
		response.WriteHeader(int(status.Code))
		_ = json.NewEncoder(response).Encode(status)
	case row.Fault == "broken-response":
		response.Header().Set("Content-Length", "100")
		_, _ = io.WriteString(response, `{"items":[`)
	case row.Fault == "closed-connection":
		panic(http.ErrAbortHandler)
	case row.Response.Code != 0:
		response.Header().Set("Content-Type", row.Response.Type)
		response.WriteHeader(row.Response.Code)
		_, _ = io.WriteString(response, row.Response.Body)
	}
}

func TestErrorsHaveTheSameReasonsAsInTheLibrary(t *testing.T) {
	for _, row := range testkit.ReadTable[failureRow](t, "failure-reasons.json") {
		t.Run(row.Name, func(t *testing.T) {
			server := httptest.NewUnstartedServer(row)
			server.Config.ErrorLog = log.New(io.Discard, "", 0)
			server.StartTLS()
			defer server.Close()
			config := &rest.Config{Host: server.URL}
			config.Insecure = row.Fault != "untrusted-server"
			if row.Plugin != "" {
				config.ExecProvider = &clientcmd.ExecConfig{
					Command: row.Plugin, APIVersion: "client.authentication.k8s.io/v1", InteractiveMode: "Never",
				}
			}
			request := corev1.NewForConfigOrDie(config).RESTClient().Get().Resource("pods").MaxRetries(0)
			err := request.Do(context.Background()).Into(&metav1.List{})
			if failed := FailureOf(err); failed.Reason != row.Reason || failed.Label != row.Label {
				t.Errorf("%v: %q and %q, expected %q and %q", err, failed.Reason, failed.Label, row.Reason, row.Label)
			}
		})
	}
}

func TestErrorsThatClientGoKeepsOnlyAsText(t *testing.T) {
	const stream = "unable to decode an event from the watch stream: "
	for err, expected := range map[error]string{
		testkit.StatusError(500, stream+"http2: client connection lost"):    ReasonUnreachable,
		testkit.StatusError(500, stream+`time: invalid duration "http2: "`): ReasonUndecodable,
		errors.New(`time: unknown unit "d"`):                                ReasonUndecodable,
		testkit.StatusError(500, "plugin: getting credentials: no"):         ReasonServerError,
	} {
		if actual := FailureOf(err).Reason; actual != expected {
			t.Errorf("%#v: %q, expected %q", err, actual, expected)
		}
	}
}
