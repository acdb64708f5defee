// SPDX-License-Identifier: Apache-2.0

package healing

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

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// observedSource passes on the lists and watches of an informer. controller-runtime tells NewInformer neither the
// namespace nor the selectors, but the URLs of these requests have both. So each request gets a mark, by which the
// transport knows its informer.
type observedSource struct {
	informer *Informer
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

func observeSource(informer *Informer, source toolscache.ListerWatcher) toolscache.ListerWatcher {
	next, hasContext := source.(contextSource)
	if !hasContext {
		next = sourceWithoutContext{source}
	}
	dropsContext := !hasContext || !informer.Group.HasManager
	informer.Source = &observedSource{informer: informer, next: next, dropsContext: dropsContext}
	return toListWatch(informer.Source)
}

// scopeOnlyVersion marks a watch that the transport answers itself, without a request to the API server.
const scopeOnlyVersion = "stalewatch-scope"

// revealScope is for a NewInformer that lists and watches by itself, and never calls this source. The package then
// assumes the namespace and the selectors of the cache's options, which a watch of this source shows to the transport.
func (s *observedSource) revealScope() {
	options := metav1.ListOptions{ResourceVersion: scopeOnlyVersion}
	events, err := observeCall(context.Background(), &Call{informer: s.informer}, options, s.next.WatchWithContext)
	if err != nil {
		s.informer.Logger().Error(err, "No reconcile waits for an informer, because Stalewatch does not see its requests: "+
			"let NewInformer use the ListerWatcher that it gets")
		return
	}
	events.Stop()
}

func (s *observedSource) ListWithContext(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	if _, isPending := s.informer.Progress.LastRelist(); isPending && options.ResourceVersion != "" {
		return nil, errRelist
	}
	return s.List(ctx, options)
}

func (s *observedSource) List(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	informer := s.informer
	if s.hasWatched.Load() {
		informer.Health.expectStep(cachestate.ReasonUnreachable, time.Now())
		defer func() { informer.Health.expectStep(cachestate.ReasonStopped, time.Now()) }()
	}
	requestedAt := clock.Now()
	page, err := observeCall(ctx, &Call{informer: informer}, options, s.next.ListWithContext)
	if err != nil {
		failed := cachestate.FailureOf(err)
		informer.Health.fail(failed, time.Now())
		informer.Count(telemetry.ListFailures, failed.Label, PurposeCache)
		return page, err
	}
	if options.Continue == "" {
		informer.Progress.BeginList()
		informer.Overlay.BeginList(options, requestedAt)
		informer.isUnordered.Store(!hasOrderedVersions(page))
	}
	informer.Overlay.NotePage(page)
	informer.Progress.NotePage(page, time.Now())
	return page, nil
}

// hasOrderedVersions looks at the first object. An empty list proves nothing, and leaves it to the first event.
func hasOrderedVersions(page runtime.Object) bool {
	isOrdered := true
	_ = meta.EachListItem(page, func(item runtime.Object) error {
		first, isObject := item.(metav1.Object)
		isOrdered = isObject && apiserver.VersionOf(first) > 0
		return io.EOF
	})
	return isOrdered
}

func (s *observedSource) OpenWatch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	informer := s.informer
	if !informer.isFollowed.Load() {
		return observeCall(ctx, &Call{informer: informer}, options, s.next.WatchWithContext)
	}
	s.hasWatched.Store(true)
	observed := s.planWatch(options, time.Now())
	if _, isPending := informer.Progress.LastRelist(); isPending && observed.isListing {
		// Only a plain list can bypass that cache and read etcd. It needs more memory, so it comes second.
		if s.hasStuckCache.Swap(false) {
			return nil, ErrNoWatchList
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
	sent *Call,
	options metav1.ListOptions,
	send func(context.Context, metav1.ListOptions) (result, error),
) (result, error) {
	informer := sent.informer
	informer.noteRunning()
	bypassesTransport := informer.hasAnswer.Load() && informer.Scope.Load() == nil
	if informer.Source.dropsContext && !bypassesTransport {
		unmark := markPageSize(sent, &options)
		defer unmark()
	}
	answer, err := send(context.WithValue(ctx, CallKey{}, sent), options)
	if apierrors.IsNotFound(err) && !sent.IsRenewal {
		informer.IsUnserved.Store(true)
	} else if err == nil {
		informer.IsUnserved.Store(false)
		if isFirst := !informer.hasAnswer.Swap(true); isFirst && informer.Scope.Load() == nil {
			informer.logUnseenRequests()
		}
	}
	return answer, err
}

func (i *Informer) logUnseenRequests() {
	const problem = "No reconcile waits for an informer, because Stalewatch does not see its requests: "
	if !i.Group.HasManager {
		i.Logger().Error(nil, problem+"build its client from the wrapped rest.Config, and pass on its ListOptions")
		return
	}
	i.Logger().Error(nil, problem+"create the cache with the rest.Config and the HTTPClient that NewCache gets")
}

// CallKey is the usual mark: a value in the context of the request.
type CallKey struct{}

// Without a context, only the ListOptions reach the transport. The mark is then a page size that no program uses, and
// the transport restores the real one. Should a mark bypass the transport, the first list merely comes in one page.
const firstPageSizeMark = 1 << 40

var (
	pageSizeMarkCount atomic.Int64
	// pageSizeMarks maps the text of each mark that is in use to its pageSizeMark.
	pageSizeMarks sync.Map
)

type pageSizeMark struct {
	call  *Call
	limit int64
}

func markPageSize(sent *Call, options *metav1.ListOptions) (unmark func()) {
	original := pageSizeMark{call: sent, limit: options.Limit}
	options.Limit = firstPageSizeMark + pageSizeMarkCount.Add(1)
	key := strconv.FormatInt(options.Limit, 10)
	pageSizeMarks.Store(key, original)
	return func() { pageSizeMarks.Delete(key) }
}

// SenderOf returns the informer's call that has sent a GET, or nil. It also returns the request to pass on.
func (g *Group) SenderOf(request *http.Request) (*Call, *http.Request) {
	query := request.URL.Query()
	found, _ := pageSizeMarks.Load(query.Get("limit"))
	mark, ok := found.(pageSizeMark)
	if !ok || mark.call.informer.Group.Root() != g.Root() {
		if sender, ok := request.Context().Value(CallKey{}).(*Call); ok && sender.informer.Group.Root() == g.Root() {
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
