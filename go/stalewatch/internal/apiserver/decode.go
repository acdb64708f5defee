// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"bytes"
	"encoding/json"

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
