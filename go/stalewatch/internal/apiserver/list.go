// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
)

// listTimeout is the API server's own default limit for a request.
const listTimeout = time.Minute

const metadataMember = "metadata"

// versionList is one page of a list, reduced to the key and resourceVersion of each object.
type versionList struct {
	metav1.ListMeta
	objects map[string]uint64
}

// objectList is one page of a list, with the members of each object.
type objectList struct {
	Metadata metav1.ListMeta
	Items    []map[string]json.RawMessage
}

type (
	versionLister func(context.Context, *scope, metav1.ListOptions) (versionList, error)
	objectLister  func(_ context.Context, _ *scope, _ metav1.ListOptions, onlyMetadata bool) (objectList, error)
)

// listClient sends the package's own lists. It takes the selectors from the scope, and never retries.
type listClient struct{ api *rest.RESTClient }

type ownListKey struct{}

// isOwnList keeps the transport from mistaking such a list for that of the informer, which may be waiting for it.
func isOwnList(request *http.Request) bool {
	return request.Context().Value(ownListKey{}) != nil
}

// newListClient doesn't use up the requests of a RateLimiter in the rest.Config, which the program's clients share.
func newListClient(config *rest.Config, client *http.Client) (listClient, error) {
	config = rest.CopyConfig(config)
	config.RateLimiter = nil
	config.QPS = -1
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	// The informer has already logged that its API version is deprecated.
	config.WarningHandler = rest.NoWarnings{}
	api, err := rest.UnversionedRESTClientForConfigAndClient(config, client)
	return listClient{api}, err
}

func (c listClient) versions(ctx context.Context, of *scope, options metav1.ListOptions) (list versionList, err error) {
	err = c.list(ctx, of, options, true, func(body io.Reader) error {
		list, err = decodeVersionList(body)
		return err
	})
	return list, err
}

func (c listClient) objects(
	ctx context.Context, of *scope, options metav1.ListOptions, onlyMetadata bool,
) (list objectList, err error) {
	err = c.list(ctx, of, options, onlyMetadata, func(body io.Reader) error { return json.NewDecoder(body).Decode(&list) })
	return list, err
}

func (c listClient) list(
	ctx context.Context, of *scope, options metav1.ListOptions, onlyMetadata bool, read func(io.Reader) error,
) error {
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, ownListKey{}, true), listTimeout)
	defer cancel()
	options.LabelSelector = of.labels.String()
	options.FieldSelector = of.fields.String()
	accepted := runtime.ContentTypeJSON
	if onlyMetadata {
		accepted = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1," + accepted
	}
	body, err := c.api.Get().AbsPath(of.collectionPath()).MaxRetries(0).SetHeader("Accept", accepted).
		SpecificallyVersionedParams(&options, metav1.ParameterCodec, metav1.SchemeGroupVersion).
		Stream(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	return read(body)
}

// decodeVersionList reads one object at a time. The watch cache sends a whole type in one response, and with
// annotations and managed fields, that can be larger than the program's own cache.
func decodeVersionList(body io.Reader) (versionList, error) {
	list := versionList{objects: map[string]uint64{}}
	decoder := json.NewDecoder(body)
	if first, err := decoder.Token(); err != nil || first != json.Delim('{') {
		return list, unexpectedJSON(err)
	}
	for decoder.More() {
		member, err := decoder.Token()
		switch {
		case err != nil:
		case member == metadataMember:
			err = decoder.Decode(&list.ListMeta)
		case member == "items":
			err = decodeVersions(decoder, list.objects)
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
		into[key] = parseVersion(item.Metadata.ResourceVersion)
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
