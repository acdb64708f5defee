// SPDX-License-Identifier: Apache-2.0

package frames

import (
	"bytes"
	"encoding/json"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

// encoding/json can't skip a value without validating every byte of it, twice. client-go is about to validate the same
// event anyway, so these functions only match quotes and brackets to find the three fields that a relay needs.

const nameMember = "name"

// splitJSON is a bufio.SplitFunc. Like client-go, it doesn't rely on line breaks, and drops an event that breaks off.
func splitJSON(data []byte, _ bool) (advance int, token []byte, err error) {
	rest := skipSpace(data)
	skipped := len(data) - len(rest)
	if len(rest) > 0 && rest[0] != '{' {
		return 0, nil, errors.New("the response is not a stream of JSON objects")
	}
	if length := valueLength(rest); length > 0 {
		return skipped + length, rest[:length], nil
	}
	return skipped, nil, nil
}

// readJSONEvent returns the type and the object of an event.
func readJSONEvent(event []byte, into *metav1.ObjectMeta) (watch.EventType, []byte) {
	object := fromMember(event, "object")
	for name, value := range members(fromMember(object, apiserver.MetadataMember)) {
		switch string(name) {
		case nameMember:
			into.Name = jsonString(value)
		case "namespace":
			into.Namespace = jsonString(value)
		case "resourceVersion":
			into.ResourceVersion = jsonString(value)
		}
		if into.Name != "" && into.Namespace != "" && into.ResourceVersion != "" {
			break
		}
	}
	kind := watch.EventType(jsonString(fromMember(event, "type")))
	if kind == watch.Bookmark || kind == watch.Error {
		object = object[:valueLength(object)]
	}
	return kind, object
}

// fromMember returns the data from the start of a member's value on, or nil.
func fromMember(object []byte, wanted string) []byte {
	for name, value := range members(object) {
		if string(name) == wanted {
			return value
		}
	}
	return nil
}

// members yields each name in the object with which the data starts, and the data from the start of its value on.
func members(data []byte) func(yield func(name, value []byte) bool) {
	return func(yield func(name, value []byte) bool) {
		for rest := data; len(rest) > 0 && (rest[0] == '{' || rest[0] == ','); {
			rest = skipSpace(rest[1:])
			length := stringLength(rest)
			if length == 0 {
				return
			}
			name := rest[1 : length-1]
			rest = skipSpace(bytes.TrimPrefix(skipSpace(rest[length:]), []byte(":")))
			if !yield(name, rest) {
				return
			}
			rest = skipSpace(rest[valueLength(rest):])
		}
	}
}

func skipSpace(data []byte) []byte {
	for len(data) > 0 && data[0] <= ' ' {
		data = data[1:]
	}
	return data
}

// jsonString returns the string with which the data starts, or nothing.
func jsonString(data []byte) string {
	quoted := data[:stringLength(data)]
	if len(quoted) > 0 && bytes.IndexByte(quoted, '\\') < 0 {
		return string(quoted[1 : len(quoted)-1])
	}
	var text string
	_ = json.Unmarshal(quoted, &text)
	return text
}

// valueLength returns the length of the value with which the data starts, or 0 if that doesn't end.
func valueLength(data []byte) int {
	depth := 0
	for at := 0; at < len(data); at++ {
		switch data[at] {
		case '"':
			length := stringLength(data[at:])
			if length == 0 || depth == 0 {
				return length
			}
			at += length - 1
		case '{', '[':
			depth++
		case '}', ']':
			if depth == 0 {
				return at
			}
			if depth--; depth == 0 {
				return at + 1
			}
		case ',':
			if depth == 0 {
				return at
			}
		}
	}
	return 0
}

// stringLength includes the quotes, and is 0 unless the data starts with a whole string.
func stringLength(data []byte) int {
	if len(data) == 0 || data[0] != '"' {
		return 0
	}
	for at := 1; at < len(data); at++ {
		switch data[at] {
		case '"':
			return at + 1
		case '\\':
			at++
		}
	}
	return 0
}
