package frames

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"maps"
	"strings"
	"testing"
	"testing/iotest"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

func framesOf(stream []byte, isProtobuf bool) *Decoder {
	return NewDecoder(io.NopCloser(iotest.OneByteReader(bytes.NewReader(stream))), isProtobuf)
}

func enveloped(content interface{ Marshal() ([]byte, error) }) []byte {
	raw, _ := content.Marshal()
	encoded, _ := (&runtime.Unknown{Raw: raw, ContentType: "x"}).Marshal()
	return append(bytes.Clone(apiserver.ProtobufPrefix), encoded...)
}

func TestAFrameHasItsKeyAndItsOwnBytes(t *testing.T) {
	object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "a", ResourceVersion: "7", Generation: 3}}
	event, _ := (&metav1.WatchEvent{Type: "ADDED", Object: runtime.RawExtension{Raw: enveloped(object)}}).Marshal()
	const identity = `"name":"a","namespace":"shop","resourceVersion":"7"`
	for name, text := range map[string]string{
		"protobuf":    string(append(binary.BigEndian.AppendUint32(nil, uint32(len(event))), event...)),
		"plain":       `{"type":"ADDED","object":{"metadata":{` + identity + `}}}`,
		"indented":    "{\n \"object\" : {\n  \"metadata\" : { " + identity + " }\n },\n \"type\" : \"ADDED\"\n}",
		"look-alikes": `{"type":"ADDED","object":{"data":{"metadata":{"name":"b"}},"n":1.5,"o":null,"metadata":{"labels":{"name":"c"},"x":[{"name":"d"}],` + identity + `}}}`,
		"escapes":     `{"type":"ADDED","object":{"a":"}\"{\\","metadata":{"name":"\u0061","namespace":"shop","resourceVersion":"7"}}}`,
	} {
		events := framesOf([]byte(text+text+text[:len(text)-1]), name == "protobuf")
		for range 2 {
			kind, found, err := events.Decode()
			if got, _ := found.(*Frame); err != nil || kind != watch.Added || apiserver.KeyOf(got) != "shop/a" || apiserver.VersionOf(got) != 7 || got.Bytes.String() != text {
				t.Fatalf("%s: %v %+v %v", name, kind, found, err)
			}
		}
		if _, _, err := events.Decode(); !errors.Is(err, io.EOF) {
			t.Errorf("%s: an event that breaks off gives %v", name, err)
		}
	}
}

func TestWhatIsNoEventIsAnError(t *testing.T) {
	for _, text := range []string{"<html>", `{}`, `{"type":1}`, `{"type":"BOOKMARK"}`, `{"type" "x",,}`} {
		if _, _, err := framesOf([]byte(text), false).Decode(); err == nil || errors.Is(err, io.EOF) {
			t.Errorf("%s gives %v", text, err)
		}
	}
}

func TestAnErrorFrameKeepsItsStatus(t *testing.T) {
	for _, isProtobuf := range []bool{false, true} {
		kind, status, err := framesOf(ErrorFrame(&apierrors.NewResourceExpired("too old").ErrStatus, isProtobuf), isProtobuf).Decode()
		if err != nil || kind != watch.Error || !apierrors.IsResourceExpired(apierrors.FromObject(status)) {
			t.Errorf("protobuf %v: %v %v %v", isProtobuf, kind, status, err)
		}
	}
}

func TestAProtobufListMustBeComplete(t *testing.T) {
	list := &corev1.ConfigMapList{ListMeta: metav1.ListMeta{ResourceVersion: "9", Continue: "next"}, Items: []corev1.ConfigMap{
		{ObjectMeta: metav1.ObjectMeta{Name: "a", ResourceVersion: "5"}, Data: map[string]string{"large": strings.Repeat("x", 2*ReadSize)}},
		{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "b", ResourceVersion: "6"}},
	}}
	body := enveloped(list)
	page, err := DecodeProtobufList(bytes.NewReader(body))
	if err != nil || page.ResourceVersion != "9" || page.Continue != "next" || !maps.Equal(page.Objects, map[string]uint64{"a": 5, "shop/b": 6}) {
		t.Errorf("%+v %v", page, err)
	}
	if _, err := DecodeProtobufList(bytes.NewReader(body[:ReadSize])); err == nil {
		t.Error("a list that breaks off has passed")
	}
}
