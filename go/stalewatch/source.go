// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// observedSource passes on the lists and watches of an informer. controller-runtime tells NewInformer neither the
// namespace nor the selectors, but the URLs of these requests have both. So each request gets a mark, by which the
// transport knows its informer.
type observedSource struct {
	informer *informer
	next     contextSource
	// dropsContext is true with controller-runtime 0.20.
	dropsContext bool
}

func observeSource(informer *informer, source toolscache.ListerWatcher) toolscache.ListerWatcher {
	next, hasContext := source.(contextSource)
	if !hasContext {
		next = sourceWithoutContext{source}
	}
	informer.source = &observedSource{informer: informer, next: next, dropsContext: !hasContext}
	return toListWatch(informer.source)
}

// scopeOnlyVersion marks a watch that the transport answers itself, without a request to the API server.
const scopeOnlyVersion = "stalewatch-scope"

// revealScope is for a NewInformer that lists and watches by itself, and never calls this source. The package then
// assumes the namespace and the selectors of the cache's options, which a watch of this source shows to the transport.
func (s *observedSource) revealScope() {
	events, err := s.WatchWithContext(context.Background(), metav1.ListOptions{ResourceVersion: scopeOnlyVersion})
	if err != nil {
		log.Log.Error(err, "No reconcile waits for an informer, because Stalewatch does not see its requests: "+
			"let NewInformer use the ListerWatcher that it gets", "type", s.informer.kind)
		return
	}
	events.Stop()
}

func (s *observedSource) ListWithContext(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	return observeCall(ctx, s, options, s.next.ListWithContext)
}

func (s *observedSource) WatchWithContext(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	return observeCall(ctx, s, options, s.next.WatchWithContext)
}

func observeCall[result any](
	ctx context.Context,
	source *observedSource,
	options metav1.ListOptions,
	call func(context.Context, metav1.ListOptions) (result, error),
) (result, error) {
	informer := source.informer
	informer.noteRunning()
	if source.dropsContext && !informer.hasAnswer.Load() {
		unmark := markPageSize(informer, &options)
		defer unmark()
	}
	answer, err := call(context.WithValue(ctx, informerKey{}, informer), options)
	if apierrors.IsNotFound(err) {
		informer.isUnserved.Store(true)
	} else if err == nil {
		informer.isUnserved.Store(false)
		if isFirst := !informer.hasAnswer.Swap(true); isFirst && informer.scope.Load() == nil {
			log.Log.Error(nil, "No reconcile waits for an informer, because Stalewatch does not see its requests: "+
				"create the cache with the rest.Config and the HTTPClient that NewCache gets", "type", informer.kind)
		}
	}
	return answer, err
}

// informerKey is the usual mark: a value in the context of the request.
type informerKey struct{}

// Without a context, only the ListOptions reach the transport. The mark is then a page size that no program uses, and
// the transport restores the real one. Should a mark bypass the transport, the first list merely comes in one page.
const firstPageSizeMark = 1 << 40

var (
	pageSizeMarkCount atomic.Int64
	// pageSizeMarks maps the text of each mark that is in use to its pageSizeMark.
	pageSizeMarks sync.Map
)

type pageSizeMark struct {
	informer *informer
	limit    int64
}

func markPageSize(informer *informer, options *metav1.ListOptions) (unmark func()) {
	original := pageSizeMark{informer: informer, limit: options.Limit}
	options.Limit = firstPageSizeMark + pageSizeMarkCount.Add(1)
	key := strconv.FormatInt(options.Limit, 10)
	pageSizeMarks.Store(key, original)
	return func() { pageSizeMarks.Delete(key) }
}

// senderOf returns the informer of this cluster that has sent a GET, or nil. It also returns the request to pass on.
func (c *cluster) senderOf(request *http.Request) (*informer, *http.Request) {
	if sender, ok := request.Context().Value(informerKey{}).(*informer); ok && sender.cluster == c {
		return sender, request
	}
	query := request.URL.Query()
	found, _ := pageSizeMarks.Load(query.Get("limit"))
	mark, ok := found.(pageSizeMark)
	if !ok || mark.informer.cluster != c {
		return nil, request
	}
	query.Del("limit")
	if mark.limit != 0 {
		query.Set("limit", strconv.FormatInt(mark.limit, 10))
	}
	request = request.Clone(request.Context())
	request.URL.RawQuery = query.Encode()
	return mark.informer, request
}
