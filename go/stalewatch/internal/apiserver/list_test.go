package apiserver

import (
	"strings"
	"testing"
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
