package ownwrites

import (
	"net/http"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Without a grace period, the response doesn't say whether the object is gone.
func TestReadsDoNotShowAResponseWhoseObjectMayBeGone(t *testing.T) {
	for _, finalizers := range [][]string{nil, {"example.com/cleanup"}} {
		terminating := typedVersion("a", 10)
		terminating.DeletionTimestamp, terminating.Finalizers = new(metav1.Now()), finalizers
		if isShown := overlaidTable().send(http.MethodPut, "a")(terminating); isShown != (finalizers != nil) {
			t.Errorf("with the finalizers %v, it's shown: %v", finalizers, isShown)
		}
	}
}
