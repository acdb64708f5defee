// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

func TestOnlyARefusedWatchIsRepeated(t *testing.T) {
	errSecond := errors.New("the second attempt")
	for first, expected := range map[error]error{syscall.ECONNREFUSED: errSecond, syscall.EPIPE: syscall.EPIPE} {
		idle := idleInformer()
		idle.Group.renews, idle.Group.Timing = true, defaultTiming
		idle.isSynced.Store(true)
		results := []error{first, errSecond}
		observeSource(idle, &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) {
			err := results[0]
			results = results[1:]
			return nil, err
		}})
		if _, err := idle.Source.WatchWithContext(context.Background(), metav1.ListOptions{}); !errors.Is(err, expected) {
			t.Errorf("after %v: got %v", first, err)
		}
	}
}

func TestAWriteEndsTheBackoff(t *testing.T) {
	idle := idleInformer()
	idle.Group.Timing.Tick = time.Millisecond
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	go func() {
		for ctx.Err() == nil {
			idle.Writes.(*fakeWrites).written.Add(1)
		}
	}()
	idle.awaitWrite(ctx, time.Hour)
	if ctx.Err() != nil {
		t.Error("the backoff has outlasted the writes")
	}
}
