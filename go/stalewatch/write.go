package stalewatch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"strconv"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
)

// write is what a request has done to one object.
type write struct {
	key string
	uid types.UID
	// version is 0 if the response has none, or one that is not a number.
	version uint64
	// object is nil unless the response has the labels of the object.
	object metav1.Object
	// showsDeletion is set for a deletion. It says whether an object that is still cached shows that.
	showsDeletion func(cached metav1.Object) bool
	// isUnknown means that the request may or may not have changed something.
	isUnknown bool
}

// isShownBy says whether a cache contains the write. cached is nil if the cache lacks the key. The cache has all changes of that key
// up to the version reached.
func (w *write) isShownBy(cached metav1.Object, reached uint64, isSelected bool) bool {
	if w.isUnknown {
		return false
	}
	if cached == nil {
		return !isSelected || reached >= w.version
	}
	// A transform may have removed the version of the object.
	if cmp.Or(parseVersion(cached.GetResourceVersion()), reached) < w.version {
		return false
	}
	return w.showsDeletion == nil || cached.GetUID() != w.uid || w.showsDeletion(cached)
}

// parseVersion returns 0 for a version that is not a number.
func parseVersion(version string) uint64 {
	number, err := strconv.ParseUint(version, 10, 64)
	if err != nil {
		return 0
	}
	return number
}

func isTerminating(object metav1.Object) bool {
	return object.GetDeletionTimestamp() != nil
}

// isFinalized is true if nothing in the metadata keeps a terminating object. The response to the removal of the last finalizer still
// has the old version.
func isFinalized(object metav1.Object) bool {
	grace := object.GetDeletionGracePeriodSeconds()
	return isTerminating(object) && len(object.GetFinalizers()) == 0 && (grace == nil || *grace == 0)
}

func (t target) key() string {
	return toolscache.NewObjectName(t.namespace, t.name).String()
}

func unknownWrite(written target) []write {
	return []write{{key: written.key(), isUnknown: true}}
}

// parseWrites reads a successful response. cachedUID is that of the target before the request.
func parseWrites(method string, written target, cachedUID types.UID, body []byte) []write {
	isDelete := method == http.MethodDelete
	if isDelete && written.name == "" {
		return parseDeletedList(written, body)
	}
	if written.subresource == "eviction" {
		return []write{{key: written.key(), uid: cachedUID, showsDeletion: isTerminating}}
	}
	object := &metav1.PartialObjectMetadata{}
	if decode(body, object) != nil {
		return unknownWrite(written)
	}
	if object.Kind == "Status" && object.Name == "" {
		status := &metav1.Status{}
		if !isDelete || decode(body, status) != nil || status.Details == nil || status.Details.UID == "" {
			return unknownWrite(written)
		}
		return []write{{key: written.key(), uid: status.Details.UID, showsDeletion: isTerminating}}
	}
	result := writeOf(object, isDelete)
	// A Scale has the version of its object, but not its labels.
	if written.subresource == "scale" {
		result.object = nil
	}
	return []write{result}
}

func parseDeletedList(written target, body []byte) []write {
	list := &metav1.PartialObjectMetadataList{}
	if decode(body, list) != nil {
		return unknownWrite(written)
	}
	writes := make([]write, len(list.Items))
	for index := range list.Items {
		writes[index] = writeOf(&list.Items[index], true)
	}
	return writes
}

func writeOf(object metav1.Object, isDelete bool) write {
	result := write{
		key:     toolscache.MetaObjectToName(object).String(),
		uid:     object.GetUID(),
		version: parseVersion(object.GetResourceVersion()),
		object:  object,
	}
	if isFinalized(object) {
		result.showsDeletion = isFinalized
	} else if isDelete {
		result.showsDeletion = isTerminating
	}
	return result
}

// isDryRun also reads the options of a delete or an eviction, which are in its body.
func isDryRun(request *http.Request, written target) bool {
	if request.URL.RawQuery != "" && request.URL.Query().Has("dryRun") {
		return true
	}
	eviction := &policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{}}
	var options message = eviction.DeleteOptions
	if written.subresource == "eviction" {
		options = eviction
	} else if request.Method != http.MethodDelete {
		return false
	}
	if request.GetBody == nil {
		return false
	}
	reader, err := request.GetBody()
	if err != nil {
		return false
	}
	defer reader.Close()
	body, err := io.ReadAll(reader)
	return err == nil && decode(body, options) == nil && eviction.DeleteOptions != nil && len(eviction.DeleteOptions.DryRun) > 0
}

type message interface {
	runtime.Object
	Unmarshal([]byte) error
}

var protobufPrefix = []byte("k8s\x00")

// decode reads JSON or protobuf. In both, any object can be read as its metadata.
func decode(body []byte, into message) error {
	content, isProtobuf := bytes.CutPrefix(body, protobufPrefix)
	if !isProtobuf {
		return json.Unmarshal(body, into)
	}
	envelope := &runtime.Unknown{}
	if err := envelope.Unmarshal(content); err != nil {
		return err
	}
	into.GetObjectKind().SetGroupVersionKind(envelope.GroupVersionKind())
	return into.Unmarshal(envelope.Raw)
}
