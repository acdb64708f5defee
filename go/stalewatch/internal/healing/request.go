// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// watchRequest is a watch from the moment when it's requested, because its headers may never arrive.
type watchRequest struct {
	sentAt time.Time
	// timeout is 0 if the watch has none.
	timeout time.Duration
	cancel  context.CancelFunc
	// answered is closed once events or err is set.
	answered chan struct{}
	events   <-chan watch.Event
	err      error
}

// send starts a watch, which ends with the context or with cancel.
func (s *observedSource) send(ctx context.Context, options metav1.ListOptions, sent *Call) *watchRequest {
	request := &watchRequest{sentAt: time.Now(), timeout: timeoutOf(options), answered: make(chan struct{})}
	sent.lifetime, request.cancel = context.WithCancel(ctx)
	go func() {
		inner, err := observeCall(sent.lifetime, sent, options, s.next.WatchWithContext)
		if request.err = err; err == nil {
			request.events = inner.ResultChan()
			context.AfterFunc(sent.lifetime, func() { stopAndDrain(inner, s.informer.Group.Timing.Settle) })
		}
		close(request.answered)
	}()
	return request
}

func (r *watchRequest) isAnswered() bool {
	select {
	case <-r.answered:
		return true
	default:
		return false
	}
}

func timeoutOf(options metav1.ListOptions) time.Duration {
	if options.TimeoutSeconds == nil {
		return 0
	}
	return time.Duration(*options.TimeoutSeconds) * time.Second
}

// stopAndDrain lets the goroutine of a watch.Filter end, which happens only when its last event is taken. It needs a
// limit because a ProxyWatcher never closes its channel.
func stopAndDrain(stopped watch.Interface, limit time.Duration) {
	stopped.Stop()
	for isOpen := true; isOpen; {
		select {
		case _, isOpen = <-stopped.ResultChan():
		case <-time.After(limit):
			return
		}
	}
}
