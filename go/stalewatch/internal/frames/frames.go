// SPDX-License-Identifier: Apache-2.0

package frames

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"math"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

// Frame is one event of a watch as the API server has sent it. Of its object, it has only the key and the version,
// and a bookmark's annotations.
type Frame struct {
	metav1.PartialObjectMetadata
	Bytes      *bytes.Buffer
	IsProtobuf bool
}

const (
	// lengthSize is that of the number before each protobuf event.
	lengthSize = 4
	// ReadSize holds several ordinary objects.
	ReadSize = 16 << 10
)

// Buffers has empty buffers. Copying each event to new memory would take a good part of the relay's CPU time.
var Buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Decoder is a watch.Decoder whose objects are frames, except for the Status of an error.
type Decoder struct {
	body       io.ReadCloser
	scanner    *bufio.Scanner
	isProtobuf bool
}

func NewDecoder(body io.ReadCloser, isProtobuf bool) *Decoder {
	scanner := bufio.NewScanner(body)
	scanner.Buffer(make([]byte, ReadSize), math.MaxInt32)
	scanner.Split(splitJSON)
	if isProtobuf {
		scanner.Split(splitProtobuf)
	}
	return &Decoder{body: body, scanner: scanner, isProtobuf: isProtobuf}
}

func (d *Decoder) Close() {
	_ = d.body.Close()
}

func (d *Decoder) Decode() (watch.EventType, runtime.Object, error) {
	if !d.scanner.Scan() {
		if err := d.scanner.Err(); err != nil {
			return "", nil, err
		}
		return "", nil, io.EOF
	}
	found := &Frame{Bytes: Buffers.Get().(*bytes.Buffer), IsProtobuf: d.isProtobuf}
	found.Bytes.Write(d.scanner.Bytes())
	read := readJSONEvent
	if d.isProtobuf {
		read = readProtobufEvent
	}
	switch kind, object := read(d.scanner.Bytes(), &found.ObjectMeta); kind {
	case watch.Added, watch.Modified, watch.Deleted:
		return kind, found, nil
	case watch.Bookmark:
		return kind, found, apiserver.Decode(object, &found.PartialObjectMetadata)
	case watch.Error:
		status := &metav1.Status{}
		return kind, status, apiserver.Decode(object, status)
	default:
		return "", nil, errors.New("the response is not a stream of watch events")
	}
}

// ErrorFrame returns the event with which a watch reports the status.
func ErrorFrame(status *metav1.Status, isProtobuf bool) []byte {
	event := &metav1.WatchEvent{Type: string(watch.Error)}
	event.Object.Raw = EncodeStatus(status, isProtobuf)
	if !isProtobuf {
		encoded, _ := json.Marshal(event)
		return encoded
	}
	encoded, _ := event.Marshal()
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(encoded))), encoded...)
}

func EncodeStatus(status *metav1.Status, isProtobuf bool) []byte {
	typed := *status
	typed.APIVersion, typed.Kind = "v1", apiserver.StatusKind
	if !isProtobuf {
		encoded, _ := json.Marshal(typed)
		return encoded
	}
	envelope := &runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: typed.APIVersion, Kind: typed.Kind}}
	envelope.Raw, _ = typed.Marshal()
	encoded, _ := envelope.Marshal()
	return append(bytes.Clone(apiserver.ProtobufPrefix), encoded...)
}
