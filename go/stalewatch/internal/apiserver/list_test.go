package apiserver

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientmetrics "k8s.io/client-go/tools/metrics"
)

func TestAListThatBreaksOffIsAnError(t *testing.T) {
	whole := `{"kind":"L","metadata":{"resourceVersion":"9"},"items":[{"metadata":{"namespace":"n","name":"a","resourceVersion":"5"}}]}`
	if list, err := DecodeVersionList(strings.NewReader(whole)); err != nil || list.ResourceVersion != "9" || list.Objects["n/a"] != 5 {
		t.Fatal(list, err)
	}
	if _, err := DecodeVersionList(strings.NewReader(`{"items":null}`)); err != nil {
		t.Error(err)
	}
	for length := range len(whole) {
		if _, err := DecodeVersionList(strings.NewReader(whole[:length])); err == nil {
			t.Error("accepted", whole[:length])
		}
	}
}

type countedResults struct{ count atomic.Int32 }

func (c *countedResults) Increment(context.Context, string, string, string) { c.count.Add(1) }

func TestOwnListsStayOutOfTheProgramsRequestMetrics(t *testing.T) {
	results := &countedResults{}
	clientmetrics.Register(clientmetrics.RegisterOpts{RequestResult: results})
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.URL.RequestURI() == "/gateway/api/v1/namespaces/shop/pods?labelSelector=app%3Dweb&limit=1" {
			_, _ = io.WriteString(response, `{"metadata":{"resourceVersion":"9"}}`)
			return
		}
		response.Header().Set("Retry-After", "7")
		http.Error(response, "slow down", http.StatusTooManyRequests)
	}))
	defer server.Close()
	address, _ := url.Parse(server.URL + "/gateway/api/v1/namespaces/shop/pods?labelSelector=app%3Dweb")
	pods, _ := ParseScope(address, "/gateway")
	api := ListClient{Server: &url.URL{Scheme: "http", Host: address.Host, Path: "/gateway"}, Client: server.Client()}

	if list, err := api.Versions(t.Context(), pods, metav1.ListOptions{Limit: 1}); err != nil || list.ResourceVersion != "9" {
		t.Error(list, err)
	}
	_, err := api.Versions(t.Context(), pods, metav1.ListOptions{})
	if seconds, _ := apierrors.SuggestsClientDelay(err); !apierrors.IsTooManyRequests(err) || seconds != 7 {
		t.Errorf("the error is %#v", err)
	}
	if count := results.count.Load(); count > 0 {
		t.Errorf("the program counts %d requests", count)
	}
}

func TestAnErrorKeepsTheDetailsOfItsStatus(t *testing.T) {
	status := `{"kind":"Status","apiVersion":"v1","code":504,"details":{"causes":[{"reason":"ResourceVersionTooLarge"}]}}`
	err := ErrorOf(&http.Response{
		StatusCode: http.StatusGatewayTimeout,
		Header:     http.Header{"Retry-After": {"1"}},
		Body:       io.NopCloser(strings.NewReader(status)),
	})
	if !apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge) {
		t.Errorf("the error is %#v", err)
	}
}
