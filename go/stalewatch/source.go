// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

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
	// hasWatched stays false if a custom informer only lists with this source.
	hasWatched atomic.Bool
	// hasRenewed is true from the end of a quiet watch until the next one.
	hasRenewed atomic.Bool
	// hasExpired means that a renewal has found its version expired, and that no bookmark has come since.
	hasExpired atomic.Bool
	// hasShortHistory means that this version was younger than resumableFor.
	hasShortHistory atomic.Bool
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
	options := metav1.ListOptions{ResourceVersion: scopeOnlyVersion}
	events, err := observeCall(context.Background(), s, options, s.next.WatchWithContext)
	if err != nil {
		log.Log.Error(err, "No reconcile waits for an informer, because Stalewatch does not see its requests: "+
			"let NewInformer use the ListerWatcher that it gets", "type", s.informer.kind)
		return
	}
	events.Stop()
}

func (s *observedSource) ListWithContext(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	informer := s.informer
	if _, isPending := informer.progress.lastRelist(); isPending && options.ResourceVersion != "" {
		return nil, errRelist
	}
	if s.hasWatched.Load() {
		informer.health.expectStep(reasonUnreachable, time.Now())
		defer func() { informer.health.expectStep(reasonStopped, time.Now()) }()
	}
	page, err := observeCall(ctx, s, options, s.next.ListWithContext)
	if err != nil {
		failed := failureOf(err)
		informer.health.fail(failed, time.Now())
		informer.count(listFailures, failed.label, purposeCache)
		return page, err
	}
	if options.Continue == "" {
		informer.progress.beginList()
	}
	informer.progress.notePage(page, time.Now())
	return page, nil
}

func (s *observedSource) WatchWithContext(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	informer := s.informer
	if !informer.isFollowed.Load() {
		return observeCall(ctx, s, options, s.next.WatchWithContext)
	}
	s.hasWatched.Store(true)
	observed := s.planWatch(options, time.Now())
	if _, isPending := informer.progress.lastRelist(); isPending && observed.isListing {
		return nil, errNoWatchList
	}
	// A proxy may keep the headers back until the first event.
	informer.health.expectStep(reasonUnreachable, observed.openedAt.Add(observed.timeout()))
	inner, err := observeCall(ctx, s, observed.options, s.next.WatchWithContext)
	if err != nil {
		observed.noteError(err)
		observed.countRenewal(renewalQuiet)
		informer.health.expectStep(reasonStopped, time.Now())
		return nil, err
	}
	// The time of failed attempts is not part of the watch.
	if informer.health.hasFailedSince(observed.openedAt) {
		observed.openedAt = time.Now()
		observed.movedAt = observed.openedAt
	}
	if observed.isListing {
		informer.progress.beginList()
	}
	ctx, observed.cancel = context.WithCancel(ctx)
	go observed.run(ctx, inner)
	return observed, nil
}

func observeCall[result any](
	ctx context.Context,
	source *observedSource,
	options metav1.ListOptions,
	call func(context.Context, metav1.ListOptions) (result, error),
) (result, error) {
	informer := source.informer
	informer.noteRunning()
	bypassesTransport := informer.hasAnswer.Load() && informer.scope.Load() == nil
	if source.dropsContext && !bypassesTransport {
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
