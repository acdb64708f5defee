// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// message is a type of the Kubernetes API that can be read from protobuf.
type message interface {
	runtime.Object
	Unmarshal([]byte) error
}

const (
	statusKind  = "Status"
	contentType = "Content-Type"
)

var (
	protobufPrefix = []byte("k8s\x00")
	cborPrefix     = []byte("\xd9\xd9\xf7")
)

// decode reads JSON, protobuf or CBOR. It needs no scheme, because in each of them any object can be read as its
// metadata.
func decode(body []byte, into message) error {
	if content, isProtobuf := bytes.CutPrefix(body, protobufPrefix); isProtobuf {
		envelope := &runtime.Unknown{}
		if err := envelope.Unmarshal(content); err != nil {
			return err
		}
		into.GetObjectKind().SetGroupVersionKind(envelope.GroupVersionKind())
		return into.Unmarshal(envelope.Raw)
	}
	if bytes.HasPrefix(body, cborPrefix) {
		// Reading straight into the type would fail on the fields that it lacks.
		var content map[string]any
		if err := cbor.Unmarshal(body, &content); err != nil {
			return err
		}
		return runtime.DefaultUnstructuredConverter.FromUnstructured(content, into)
	}
	return json.Unmarshal(body, into)
}

// noDeleteOptions is shared, so nothing may change it.
var noDeleteOptions = &metav1.DeleteOptions{}

// deleteOptionsOf reads the options of a delete or an eviction, which are in its body. For any other request, and for a
// body that it cannot read, it returns the defaults.
func deleteOptionsOf(request *http.Request, written target) *metav1.DeleteOptions {
	isEviction := written.subresource == "eviction"
	if !isEviction && request.Method != http.MethodDelete {
		return noDeleteOptions
	}
	eviction := &policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{}}
	var content message = eviction.DeleteOptions
	if isEviction {
		content = eviction
	}
	if decode(copyOfBody(request), content) == nil && eviction.DeleteOptions != nil {
		return eviction.DeleteOptions
	}
	return noDeleteOptions
}

// copyOfBody returns nil if the body can be read only once.
func copyOfBody(request *http.Request) []byte {
	if request.GetBody == nil {
		return nil
	}
	reader, err := request.GetBody()
	if err != nil {
		return nil
	}
	defer reader.Close()
	body, _ := io.ReadAll(reader)
	return body
}
