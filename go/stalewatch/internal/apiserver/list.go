// SPDX-License-Identifier: Apache-2.0

package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
)

// listTimeout is the API server's own default limit for a request.
const listTimeout = time.Minute

const MetadataMember = "metadata"

// VersionList is one page of a list, reduced to the key and resourceVersion of each object.
type VersionList struct {
	metav1.ListMeta
	Objects map[string]uint64
}

// ObjectList is one page of a list, with the members of each object.
type ObjectList struct {
	Metadata metav1.ListMeta
	Items    []map[string]json.RawMessage
}

type (
	VersionLister func(context.Context, *Scope, metav1.ListOptions) (VersionList, error)
	ObjectLister  func(_ context.Context, _ *Scope, _ metav1.ListOptions, onlyMetadata bool) (ObjectList, error)
)

// ListClient sends the package's own lists. It takes the selectors from the scope, and never retries. client-go's REST
// client would count them in the program's own request metrics, use up its rate limit, and repeat its warnings.
type ListClient struct {
	Server *url.URL
	Client *http.Client
}

type ownListKey struct{}

// IsOwnList keeps the transport from mistaking such a list for that of the informer, which may be waiting for it.
func IsOwnList(request *http.Request) bool {
	return request.Context().Value(ownListKey{}) != nil
}

func (c ListClient) Versions(ctx context.Context, of *Scope, options metav1.ListOptions) (list VersionList, err error) {
	err = c.list(ctx, of, options, true, func(body io.Reader) error {
		list, err = DecodeVersionList(body)
		return err
	})
	return list, err
}

func (c ListClient) Objects(
	ctx context.Context, of *Scope, options metav1.ListOptions, onlyMetadata bool,
) (list ObjectList, err error) {
	err = c.list(ctx, of, options, onlyMetadata, func(body io.Reader) error { return json.NewDecoder(body).Decode(&list) })
	return list, err
}

func (c ListClient) list(
	ctx context.Context, of *Scope, options metav1.ListOptions, onlyMetadata bool, read func(io.Reader) error,
) error {
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, ownListKey{}, true), listTimeout)
	defer cancel()
	options.LabelSelector = of.Labels.String()
	options.FieldSelector = of.Fields.String()
	accepted := runtime.ContentTypeJSON
	if onlyMetadata {
		accepted = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1," + accepted
	}
	query, err := metav1.ParameterCodec.EncodeParameters(&options, metav1.SchemeGroupVersion)
	if err != nil {
		return err
	}
	address := c.Server.JoinPath(of.collectionPath())
	address.RawQuery = query.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept", accepted)
	response, err := c.Client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return ErrorOf(response)
	}
	return read(response.Body)
}

// DecodeVersionList reads one object at a time. The watch cache sends a whole type in one response, and with
// annotations and managed fields, that can be larger than the program's own cache.
func DecodeVersionList(body io.Reader) (VersionList, error) {
	list := VersionList{Objects: map[string]uint64{}}
	decoder := json.NewDecoder(body)
	if first, err := decoder.Token(); err != nil || first != json.Delim('{') {
		return list, unexpectedJSON(err)
	}
	for decoder.More() {
		member, err := decoder.Token()
		switch {
		case err != nil:
		case member == MetadataMember:
			err = decoder.Decode(&list.ListMeta)
		case member == "items":
			err = decodeVersions(decoder, list.Objects)
		default:
			err = decoder.Decode(&json.RawMessage{})
		}
		if err != nil {
			return list, err
		}
	}
	// A response that breaks off must not pass for a shorter list.
	_, err := decoder.Token()
	return list, err
}

func decodeVersions(decoder *json.Decoder, into map[string]uint64) error {
	first, err := decoder.Token()
	if isNull := err == nil && first == nil; isNull {
		return nil
	}
	if first != json.Delim('[') {
		return unexpectedJSON(err)
	}
	for decoder.More() {
		var item struct {
			Metadata struct{ Namespace, Name, ResourceVersion string }
		}
		if err := decoder.Decode(&item); err != nil {
			return err
		}
		key := toolscache.NewObjectName(item.Metadata.Namespace, item.Metadata.Name).String()
		into[key] = ParseVersion(item.Metadata.ResourceVersion)
	}
	_, err = decoder.Token()
	return err
}

func unexpectedJSON(cause error) error {
	if cause != nil {
		return cause
	}
	return errors.New("the response is not a list")
}
