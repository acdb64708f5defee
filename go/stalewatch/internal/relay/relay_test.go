package relay

import (
	"net/http"
	"testing"
)

func TestOnlyListsOfObjectsInJSONOrProtobufAreReadable(t *testing.T) {
	for accepted, expected := range map[string]bool{
		"application/vnd.kubernetes.protobuf,application/json":             true,
		"application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1": true,
		"application/json;as=Table;g=meta.k8s.io;v=v1":                     false,
		"application/cbor,application/json":                                false,
	} {
		if actual := isReadable(&http.Request{Header: http.Header{"Accept": {accepted}}}); actual != expected {
			t.Errorf("%s is readable: %v", accepted, actual)
		}
	}
}
