// SPDX-License-Identifier: Apache-2.0

package apiserver

import (
	"bytes"
	"encoding/json"

	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// Message is a type of the Kubernetes API that can be read from protobuf.
type Message interface {
	runtime.Object
	Unmarshal([]byte) error
}

const (
	StatusKind  = "Status"
	ContentType = "Content-Type"
)

var (
	ProtobufPrefix = []byte("k8s\x00")
	cborPrefix     = []byte("\xd9\xd9\xf7")
)

// Decode reads JSON, protobuf or CBOR. It needs no scheme, because in each of them any object can be read as its
// metadata.
func Decode(body []byte, into Message) error {
	if content, isProtobuf := bytes.CutPrefix(body, ProtobufPrefix); isProtobuf {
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
