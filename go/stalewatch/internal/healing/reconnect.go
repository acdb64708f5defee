// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	utilwait "k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
)

const (
	// client-go's backoff. Jitter can double each delay.
	firstReconnectDelay = 800 * time.Millisecond
	maxReconnectDelay   = 30 * time.Second
	// maxDelayWithoutContext is for controller-runtime 0.20, where only the next attempt notices a shutdown.
	maxDelayWithoutContext = 3 * time.Second
)

// WatchWithContext repeats a watch whose connection is refused, as client-go would. Unlike client-go's backoff, this
// one ends when a write shows that the API server is back. The gate would otherwise hold that object for a minute.
func (s *observedSource) WatchWithContext(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	// Without a context or a manager, nothing would end the attempts when the informer stops.
	if ctx.Done() == nil && !s.informer.Group.HasManager {
		return s.OpenWatch(ctx, options)
	}
	backoff := utilwait.Backoff{
		Duration: firstReconnectDelay, Cap: maxReconnectDelay, Factor: 2, Jitter: 1, Steps: math.MaxInt,
	}
	if ctx.Done() == nil {
		backoff.Cap = maxDelayWithoutContext
	}
	for {
		opened, err := s.OpenWatch(ctx, options)
		if !utilnet.IsConnectionRefused(err) || !s.informer.Group.renews || !s.informer.isSynced.Load() {
			return opened, err
		}
		s.informer.awaitWrite(ctx, backoff.Step())
		if ctx.Err() != nil {
			return nil, err
		}
	}
}

// awaitWrite returns when the API server has accepted a write of the informer's type, or after the limit.
func (i *Informer) awaitWrite(ctx context.Context, limit time.Duration) {
	before := i.Writes.LastWritten()
	hasWritten := func(context.Context) (bool, error) { return i.Writes.LastWritten() != before, nil }
	_ = utilwait.PollUntilContextTimeout(ctx, i.Group.Timing.Tick, limit, false, hasWritten)
}
