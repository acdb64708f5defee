// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/frames"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// WatchWithContext sends the reflector's own watch, or a renewal of it.
func (r *relay) WatchWithContext(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	sent := ctx.Value(exchangeKey{}).(*exchange)
	response, err := sent.send(ctx, options)
	if err != nil {
		return nil, err
	}
	if !ctx.Value(healing.CallKey{}).(*healing.Call).IsRenewal {
		passed := *response
		sent.answers <- answered{response: &passed}
	}
	reporter := apierrors.NewClientErrorReporter(http.StatusInternalServerError, http.MethodGet, "ClientWatchDecoding")
	return watch.NewStreamWatcher(frames.NewDecoder(response.Body, isProtobuf(response)), reporter), nil
}

func (r *relay) watch(sent *exchange, options metav1.ListOptions) (*http.Response, error) {
	events, err := r.informer.Source.OpenWatch(sent.start(), options)
	if errors.Is(err, healing.ErrNoWatchList) {
		refusal := apiserver.JSONResponse(sent.request, http.StatusBadRequest)
		refusal.Body = io.NopCloser(bytes.NewReader(frames.EncodeStatus(&healing.ErrNoWatchList.ErrStatus, false)))
		return r.fail(sent, answered{response: refusal})
	}
	if err != nil {
		return r.fail(sent, <-sent.answers)
	}
	body := &watchBody{relay: r, number: sent.number, lifetime: sent.request.Context(), events: events}
	found := body.awaitHeaders(sent)
	if found.err != nil || found.response.StatusCode != http.StatusOK {
		events.Stop()
		return r.fail(sent, found)
	}
	if body.isListing = options.SendInitialEvents != nil && *options.SendInitialEvents; body.isListing {
		r.mirror.BeginList()
		r.mirror.addPage(apiserver.VersionList{Objects: map[string]uint64{}})
	}
	body.isProtobuf = isProtobuf(found.response)
	found.response.Body, found.response.ContentLength = body, -1
	return found.response, nil
}

// watchBody is what client-go takes for the response to its watch. Each Read returns bytes of only one event.
type watchBody struct {
	relay      *relay
	number     int
	lifetime   context.Context
	events     watch.Interface
	isProtobuf bool
	isListing  bool
	// current is the event that client-go is reading or handling, and unread is the rest of its bytes.
	current watch.Event
	unread  *bytes.Buffer
	// early is an event that awaitHeaders has taken.
	early watch.Event
	// hasEnded means that the watch has ended by itself, so the reflector is going to send another request.
	hasEnded atomic.Bool
	isClosed atomic.Bool
}

// awaitHeaders rarely waits. But if the request is never answered, a renewal can take its place, and then the first
// event tells us the format.
func (b *watchBody) awaitHeaders(sent *exchange) answered {
	select {
	case found := <-sent.answers:
		return found
	case b.early = <-b.events.ResultChan():
	}
	select {
	case found := <-sent.answers:
		return found
	default:
	}
	response := apiserver.JSONResponse(sent.request, http.StatusOK)
	if first, isFrame := b.early.Object.(*frames.Frame); isFrame && first.IsProtobuf {
		response.Header.Set(apiserver.ContentType, runtime.ContentTypeProtobuf)
	}
	return answered{response: response}
}

func (b *watchBody) Read(buffer []byte) (int, error) {
	if b.unread == nil {
		b.accept()
		if b.current, b.early = b.early, (watch.Event{}); b.current.Object == nil {
			b.current = <-b.events.ResultChan()
		}
		switch object := b.current.Object.(type) {
		case *frames.Frame:
			b.unread, object.Bytes = object.Bytes, nil
		case *metav1.Status:
			b.hasEnded.Store(true)
			b.unread = bytes.NewBuffer(frames.ErrorFrame(object, b.isProtobuf))
		default:
			b.hasEnded.Store(true)
			return 0, io.EOF
		}
	}
	count := copy(buffer, b.unread.Next(len(buffer)))
	if b.unread.Len() == 0 {
		// The pool would keep a large object in memory while client-go decodes it.
		if b.unread.Cap() <= frames.ReadSize {
			b.unread.Reset()
			frames.Buffers.Put(b.unread)
		}
		b.unread = nil
	}
	return count, nil
}

// accept is for when client-go reads on, which means that it has decoded the event and the reflector has taken it.
func (b *watchBody) accept() {
	object, isFrame := b.current.Object.(*frames.Frame)
	if !isFrame {
		return
	}
	b.relay.mirror.apply(b.current.Type, object, b.isListing)
	if b.isListing && object.Annotations[metav1.InitialEventsAnnotationKey] == "true" {
		b.isListing = false
		b.relay.mirror.acceptList()
	}
}

func (b *watchBody) Close() error {
	if b.isClosed.Swap(true) {
		return nil
	}
	// A reflector that closes a working watch has most likely stopped.
	limit := b.relay.informer.Group.Timing.Settle
	if b.hasEnded.Load() && b.lifetime.Err() == nil {
		limit = dormantAfter
	}
	b.events.Stop()
	b.relay.end(b.number, limit)
	return nil
}
