package apiserver

import (
	"net/url"
	"testing"
)

func TestTargets(t *testing.T) {
	for path, expected := range map[string]string{
		"/api/v1/namespaces/a":                        "namespaces.v1 a ",
		"/api/v1/namespaces/a/finalize":               "namespaces.v1 a finalize",
		"/api/v1/namespaces/a/pods/status/status":     "pods.v1 a/status status",
		"/apis/batch/v1/namespaces/namespaces/jobs/b": "jobs.v1.batch namespaces/b ",
		"/apis/batch/v1":                              "",
		"/version":                                    "",
	} {
		actual := ""
		if parsed, ok := ParseTarget(path); ok {
			actual = ResourceName(parsed.GroupVersionResource) + " " + parsed.Key() + " " + parsed.Subresource
		}
		if actual != expected {
			t.Errorf("%s: %q, expected %q", path, actual, expected)
		}
	}
}

func TestAServerKeepsItsWholePrefix(t *testing.T) {
	const asked = "/api/v1/namespaces/apis/pods"
	for _, prefix := range []string{"", "/clusters/a", "/apis/fleet.example.com/v1/clusters/a/proxy"} {
		for _, sent := range []string{asked, "/api/v1/namespaces/other/pods"} {
			if actual := ServerOf(&url.URL{Host: "host", Path: prefix + sent}, asked); actual != "host"+prefix {
				t.Errorf("%s gives %s", prefix+sent, actual)
			}
		}
	}
}
