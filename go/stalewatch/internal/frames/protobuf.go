// SPDX-License-Identifier: Apache-2.0

package frames

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

// The generated Unmarshal methods copy an object twice and decode all of its metadata, including the managed fields.
// These functions go straight to the few fields that a relay needs, by their numbers in apimachinery's generated.proto.
const (
	eventTypeNumber   = 1
	eventObjectNumber = 2
	extensionNumber   = 1
	envelopeNumber    = 2
	metadataNumber    = 1
	itemsNumber       = 2
	nameNumber        = 1
	namespaceNumber   = 3
	versionNumber     = 6
)

var errNoProtobufList = errors.New("the response is not a protobuf list")

// splitProtobuf is a bufio.SplitFunc.
func splitProtobuf(data []byte, _ bool) (advance int, token []byte, err error) {
	if len(data) < lengthSize || uint64(len(data)-lengthSize) < uint64(binary.BigEndian.Uint32(data)) {
		return 0, nil, nil
	}
	length := lengthSize + int(binary.BigEndian.Uint32(data))
	return length, data[:length], nil
}

// readProtobufEvent returns the type and the object of an event.
func readProtobufEvent(framed []byte, into *metav1.ObjectMeta) (watch.EventType, []byte) {
	event := framed[lengthSize:]
	object := protobufField(protobufField(event, eventObjectNumber), extensionNumber)
	readProtobufObject(protobufField(bytes.TrimPrefix(object, apiserver.ProtobufPrefix), envelopeNumber), into)
	return watch.EventType(protobufField(event, eventTypeNumber)), object
}

func readProtobufObject(object []byte, into *metav1.ObjectMeta) {
	metadata := protobufField(object, metadataNumber)
	into.Name = string(protobufField(metadata, nameNumber))
	into.Namespace = string(protobufField(metadata, namespaceNumber))
	into.ResourceVersion = string(protobufField(metadata, versionNumber))
}

// protobufField returns the content of a string or a nested message, or nil.
func protobufField(data []byte, wanted protowire.Number) []byte {
	for {
		number, kind, length := protowire.ConsumeField(data)
		if length < 0 {
			return nil
		}
		if number == wanted && kind == protowire.BytesType {
			content, _ := protowire.ConsumeBytes(data[protowire.SizeTag(number):])
			return content
		}
		data = data[length:]
	}
}

// DecodeProtobufList is like DecodeVersionList, and also reads one object at a time.
func DecodeProtobufList(body io.Reader) (apiserver.VersionList, error) {
	list := apiserver.VersionList{Objects: map[string]uint64{}}
	envelope := bufio.NewReaderSize(body, ReadSize)
	prefix := make([]byte, len(apiserver.ProtobufPrefix))
	if _, err := io.ReadFull(envelope, prefix); err != nil || !bytes.Equal(prefix, apiserver.ProtobufPrefix) {
		return list, errNoProtobufList
	}
	var field bytes.Buffer
	err := eachProtobufField(envelope, func(number protowire.Number, content io.Reader) error {
		if number != envelopeNumber {
			return nil
		}
		return eachProtobufField(bufio.NewReader(content), func(number protowire.Number, content io.Reader) error {
			field.Reset()
			_, err := field.ReadFrom(content)
			if number == metadataNumber {
				return errors.Join(err, list.Unmarshal(field.Bytes()))
			}
			if number == itemsNumber {
				var item metav1.ObjectMeta
				readProtobufObject(field.Bytes(), &item)
				list.Objects[apiserver.KeyOf(&item)] = apiserver.VersionOf(&item)
			}
			return err
		})
	})
	return list, err
}

// eachProtobufField is for a message without numeric fields, such as a list or its envelope.
func eachProtobufField(from *bufio.Reader, visit func(protowire.Number, io.Reader) error) error {
	for {
		tag, err := binary.ReadUvarint(from)
		if errors.Is(err, io.EOF) {
			return nil
		}
		number, kind := protowire.DecodeTag(tag)
		length, lengthErr := binary.ReadUvarint(from)
		if err != nil || lengthErr != nil || kind != protowire.BytesType {
			return errNoProtobufList
		}
		content := &io.LimitedReader{R: from, N: int64(length)}
		if err := visit(number, content); err != nil {
			return err
		}
		if _, err := io.Copy(io.Discard, content); err != nil || content.N != 0 {
			return errNoProtobufList
		}
	}
}
