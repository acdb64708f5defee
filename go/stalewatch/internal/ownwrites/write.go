// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"io"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

// write is what a request has done to one object. Usually its version says all: a cache has the write once it has that
// version of the object. But some responses have no version, or the one from before the write.
type write struct {
	key string
	// uid is empty if the response has none.
	uid types.UID
	// version is 0 if the response has none, or one that is not a number.
	version uint64
	// object is nil unless the response has the labels of the object.
	object metav1.Object
	// body is the response, if that is about this object alone.
	body []byte
	// shows is set if the version is not enough. It says whether an object that is still cached shows the write.
	shows      func(cached metav1.Object) bool
	isDeletion bool
	// mayNotShow means that shows reads more than metadata, which a Transform often removes.
	mayNotShow bool
	// isUnknown means that the request may or may not have changed something.
	isUnknown bool
	// isGone means that the response proves that the object with this uid no longer exists.
	isGone bool
	// isProvisional means that object may not be the result, because the write may have removed it.
	isProvisional bool
	// lacksResult means that only the watch or a list can tell what has become of the object.
	lacksResult bool
	// isListed means that it comes from such a list, so the API server has applied the informer's selectors.
	isListed bool
}

func unknownWrite(written apiserver.Target) []write {
	return []write{{key: written.Key(), isUnknown: true}}
}

// parseWrites reads a successful response.
func parseWrites(method string, written apiserver.Target, options *metav1.DeleteOptions, body []byte) []write {
	isDelete := method == http.MethodDelete
	switch {
	case isDelete && written.Name == "":
		return parseDeletedList(written, options, body)
	case written.Subresource == "eviction":
		return []write{{key: written.Key(), shows: isTerminating, isDeletion: true, lacksResult: true}}
	case written.Subresource == "binding":
		return []write{{key: written.Key(), shows: isBound, mayNotShow: true, lacksResult: true}}
	}
	object := &metav1.PartialObjectMetadata{}
	if apiserver.Decode(body, object) != nil {
		return unknownWrite(written)
	}
	if object.Kind == apiserver.StatusKind && object.Name == "" {
		status := &metav1.Status{}
		if !isDelete || apiserver.Decode(body, status) != nil || status.Details == nil || status.Details.UID == "" {
			return unknownWrite(written)
		}
		return []write{{key: written.Key(), uid: status.Details.UID, shows: isTerminating, isDeletion: true, isGone: true}}
	}
	// The subresource of an aggregated API may answer with another object, whose version means nothing here.
	if written.Subresource != "" && object.Name != written.Name && apiserver.VersionOf(object) > 0 {
		return unknownWrite(written)
	}
	result := writeOf(object, isDelete)
	result.body = body
	result.isGone = result.uid != "" && provesRemoval(object, isDelete)
	result.isProvisional = result.shows != nil && (!isDelete || !isTerminating(object))
	// A Scale has the version of its object, but not its labels.
	if written.Subresource == "scale" {
		result.object, result.lacksResult = nil, true
	}
	return []write{result}
}

// parseDeletedList reads the response to DeleteAllOf, which has each object as it was before.
func parseDeletedList(written apiserver.Target, options *metav1.DeleteOptions, body []byte) []write {
	list := &metav1.PartialObjectMetadataList{}
	if apiserver.Decode(body, list) != nil {
		return unknownWrite(written)
	}
	writes := make([]write, len(list.Items))
	for index := range list.Items {
		item := &list.Items[index]
		writes[index] = writeOf(item, true)
		writes[index].lacksResult = true
		// For an object that was already terminating, a delete can only shorten the grace period.
		if grace := options.GracePeriodSeconds; grace != nil && *grace >= 0 && graceOf(item) > *grace {
			writes[index].shows = func(cached metav1.Object) bool { return graceOf(cached) <= *grace }
		}
	}
	return writes
}

func writeOf(object metav1.Object, isDelete bool) write {
	result := write{
		key: apiserver.KeyOf(object), uid: object.GetUID(), version: apiserver.VersionOf(object), object: object,
	}
	result.isDeletion = isDelete || isFinalized(object)
	// In both cases the object is gone, but the response may still have its last version.
	if isFinalized(object) {
		result.shows = isFinalized
	} else if isDelete && (!isTerminating(object) || result.version == 0) {
		result.shows = isTerminating
	}
	return result
}

func isTerminating(object metav1.Object) bool {
	return object.GetDeletionTimestamp() != nil
}

func graceOf(object metav1.Object) int64 {
	if seconds := object.GetDeletionGracePeriodSeconds(); seconds != nil {
		return *seconds
	}
	return 0
}

// isFinalized is true if nothing in the metadata keeps a terminating object, as after the removal of its last
// finalizer.
func isFinalized(object metav1.Object) bool {
	return isTerminating(object) && len(object.GetFinalizers()) == 0 && graceOf(object) == 0
}

// provesRemoval is stricter than isFinalized. A terminating Namespace has no grace period, and stays for as long as its
// spec has finalizers.
func provesRemoval(object metav1.Object, isDelete bool) bool {
	if !isTerminating(object) {
		return isDelete && len(object.GetFinalizers()) == 0
	}
	return isFinalized(object) && object.GetDeletionGracePeriodSeconds() != nil
}

// isBound is also true for mere metadata, from which no reconcile can read the node.
func isBound(object metav1.Object) bool {
	switch pod := object.(type) {
	case *corev1.Pod:
		return pod.Spec.NodeName != ""
	case *unstructured.Unstructured:
		node, _, _ := unstructured.NestedString(pod.Object, "spec", "nodeName")
		return node != ""
	default:
		return true
	}
}

// noDeleteOptions is shared, so nothing may change it.
var noDeleteOptions = &metav1.DeleteOptions{}

// deleteOptionsOf reads the options of a delete or an eviction, which are in its body. For any other request, and for a
// body that it cannot read, it returns the defaults.
func deleteOptionsOf(request *http.Request, written apiserver.Target) *metav1.DeleteOptions {
	isEviction := written.Subresource == "eviction"
	if !isEviction && request.Method != http.MethodDelete {
		return noDeleteOptions
	}
	eviction := &policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{}}
	var content apiserver.Message = eviction.DeleteOptions
	if isEviction {
		content = eviction
	}
	if apiserver.Decode(copyOfBody(request), content) == nil && eviction.DeleteOptions != nil {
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
	body, _ := io.ReadAll(reader)
	_ = reader.Close()
	return body
}
