// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

// observedSource passes on the lists and watches of an informer. controller-runtime tells NewInformer neither the
// namespace nor the selectors, but the URLs of these requests have both. So each request gets a mark, by which the
// transport knows its informer.
type observedSource struct {
	informer *informer
	next     contextSource
	// dropsContext is true with controller-runtime 0.20, and for a program's own source, which may.
	dropsContext bool
	// hasWatched stays false if a custom informer only lists with this source.
	hasWatched atomic.Bool
	// sendsBookmarks is false for a type without a watch cache, such as Events.
	sendsBookmarks atomic.Bool
	// hasStuckCache means that the API server's own cache was too far behind for the last streamed list.
	hasStuckCache atomic.Bool
}

func observeSource(informer *informer, source toolscache.ListerWatcher) toolscache.ListerWatcher {
	next, hasContext := source.(contextSource)
	if !hasContext {
		next = sourceWithoutContext{source}
	}
	dropsContext := !hasContext || !informer.group.hasManager
	informer.source = &observedSource{informer: informer, next: next, dropsContext: dropsContext}
	return toListWatch(informer.source)
}

// scopeOnlyVersion marks a watch that the transport answers itself, without a request to the API server.
const scopeOnlyVersion = "stalewatch-scope"

// revealScope is for a NewInformer that lists and watches by itself, and never calls this source. The package then
// assumes the namespace and the selectors of the cache's options, which a watch of this source shows to the transport.
func (s *observedSource) revealScope() {
	options := metav1.ListOptions{ResourceVersion: scopeOnlyVersion}
	events, err := observeCall(context.Background(), &call{informer: s.informer}, options, s.next.WatchWithContext)
	if err != nil {
		s.informer.logger().Error(err, "No reconcile waits for an informer, because Stalewatch does not see its requests: "+
			"let NewInformer use the ListerWatcher that it gets")
		return
	}
	events.Stop()
}

func (s *observedSource) ListWithContext(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	if _, isPending := s.informer.progress.lastRelist(); isPending && options.ResourceVersion != "" {
		return nil, errRelist
	}
	return s.list(ctx, options)
}

func (s *observedSource) list(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	informer := s.informer
	if s.hasWatched.Load() {
		informer.health.expectStep(reasonUnreachable, time.Now())
		defer func() { informer.health.expectStep(reasonStopped, time.Now()) }()
	}
	requestedAt := currentMoment()
	page, err := observeCall(ctx, &call{informer: informer}, options, s.next.ListWithContext)
	if err != nil {
		failed := failureOf(err)
		informer.health.fail(failed, time.Now())
		informer.count(listFailures, failed.label, purposeCache)
		return page, err
	}
	if options.Continue == "" {
		informer.progress.beginList()
		informer.overlay.beginList(options, requestedAt)
		informer.isUnordered.Store(!hasOrderedVersions(page))
	}
	informer.overlay.notePage(page)
	informer.progress.notePage(page, time.Now())
	return page, nil
}

// hasOrderedVersions looks at the first object. An empty list proves nothing, and leaves it to the first event.
func hasOrderedVersions(page runtime.Object) bool {
	isOrdered := true
	_ = meta.EachListItem(page, func(item runtime.Object) error {
		first, isObject := item.(metav1.Object)
		isOrdered = isObject && versionOf(first) > 0
		return io.EOF
	})
	return isOrdered
}

func (s *observedSource) openWatch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	informer := s.informer
	if !informer.isFollowed.Load() {
		return observeCall(ctx, &call{informer: informer}, options, s.next.WatchWithContext)
	}
	s.hasWatched.Store(true)
	observed := s.planWatch(options, time.Now())
	if _, isPending := informer.progress.lastRelist(); isPending && observed.isListing {
		// Only a plain list can bypass that cache and read etcd. It needs more memory, so it comes second.
		if s.hasStuckCache.Swap(false) {
			return nil, errNoWatchList
		}
		// Without a version, the initial events are consistent.
		observed.options.ResourceVersion = ""
	}
	if err := observed.open(ctx); err != nil {
		return nil, err
	}
	return observed, nil
}

func observeCall[result any](
	ctx context.Context,
	sent *call,
	options metav1.ListOptions,
	send func(context.Context, metav1.ListOptions) (result, error),
) (result, error) {
	informer := sent.informer
	informer.noteRunning()
	bypassesTransport := informer.hasAnswer.Load() && informer.scope.Load() == nil
	if informer.source.dropsContext && !bypassesTransport {
		unmark := markPageSize(sent, &options)
		defer unmark()
	}
	answer, err := send(context.WithValue(ctx, callKey{}, sent), options)
	if apierrors.IsNotFound(err) && !sent.isRenewal {
		informer.isUnserved.Store(true)
	} else if err == nil {
		informer.isUnserved.Store(false)
		if isFirst := !informer.hasAnswer.Swap(true); isFirst && informer.scope.Load() == nil {
			informer.logUnseenRequests()
		}
	}
	return answer, err
}

func (i *informer) logUnseenRequests() {
	const problem = "No reconcile waits for an informer, because Stalewatch does not see its requests: "
	if !i.group.hasManager {
		i.logger().Error(nil, problem+"build its client from the wrapped rest.Config, and pass on its ListOptions")
		return
	}
	i.logger().Error(nil, problem+"create the cache with the rest.Config and the HTTPClient that NewCache gets")
}

// callKey is the usual mark: a value in the context of the request.
type callKey struct{}

// Without a context, only the ListOptions reach the transport. The mark is then a page size that no program uses, and
// the transport restores the real one. Should a mark bypass the transport, the first list merely comes in one page.
const firstPageSizeMark = 1 << 40

var (
	pageSizeMarkCount atomic.Int64
	// pageSizeMarks maps the text of each mark that is in use to its pageSizeMark.
	pageSizeMarks sync.Map
)

type pageSizeMark struct {
	call  *call
	limit int64
}

func markPageSize(sent *call, options *metav1.ListOptions) (unmark func()) {
	original := pageSizeMark{call: sent, limit: options.Limit}
	options.Limit = firstPageSizeMark + pageSizeMarkCount.Add(1)
	key := strconv.FormatInt(options.Limit, 10)
	pageSizeMarks.Store(key, original)
	return func() { pageSizeMarks.Delete(key) }
}

// senderOf returns the informer's call that has sent a GET, or nil. It also returns the request to pass on.
func (g *group) senderOf(request *http.Request) (*call, *http.Request) {
	query := request.URL.Query()
	found, _ := pageSizeMarks.Load(query.Get("limit"))
	mark, ok := found.(pageSizeMark)
	if !ok || mark.call.informer.group.root() != g.root() {
		if sender, ok := request.Context().Value(callKey{}).(*call); ok && sender.informer.group.root() == g.root() {
			return sender, request
		}
		return nil, request
	}
	query.Del("limit")
	if mark.limit != 0 {
		query.Set("limit", strconv.FormatInt(mark.limit, 10))
	}
	request = request.Clone(request.Context())
	request.URL.RawQuery = query.Encode()
	return mark.call, request
}
