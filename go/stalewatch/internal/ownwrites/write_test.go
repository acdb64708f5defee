package ownwrites

import (
	"bytes"
	"net/http"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestCBORIsRead(t *testing.T) {
	sent := testkit.ConfigMap("a", "gold")
	sent.ResourceVersion = "7"
	sent.CreationTimestamp = metav1.Now()
	sent.Data = map[string]string{"unknown": "to metadata"}
	var body bytes.Buffer
	if err := cbor.NewSerializer(nil, nil).Encode(sent, &body); err != nil {
		t.Fatal(err)
	}
	read := parseWrites(http.MethodPost, apiserver.Target{}, &metav1.DeleteOptions{}, body.Bytes())[0]
	if read.key != "a" || read.version != 7 || read.object.GetLabels()["gold"] != "yes" {
		t.Fatalf("read %+v", read)
	}
}

func TestASubresourceThatAnswersWithAnotherObjectIsInDoubt(t *testing.T) {
	body := []byte(`{"metadata":{"name":"b","resourceVersion":"7"}}`)
	for name, isUnknown := range map[string]bool{"a": true, "b": false} {
		written := apiserver.Target{Name: name, Subresource: "clone"}
		if read := parseWrites(http.MethodPost, written, &metav1.DeleteOptions{}, body)[0]; read.isUnknown != isUnknown {
			t.Errorf("for %s: %+v", name, read)
		}
	}
}
