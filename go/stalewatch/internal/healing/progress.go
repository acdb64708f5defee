// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"cmp"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// progress is what the lists and watches of an informer have delivered, and the proof that the API server has more.
type progress struct {
	mu sync.Mutex
	position
	// changed is the version of the last list or change, and listed that of the last list.
	changed string
	listed  string
	// behindSince is the time at which a check has found a change that is still missing, or zero.
	behindSince time.Time
	isRewound   bool
	// hasLostEvents is true from an audit's proof until the next list.
	hasLostEvents bool
	// relistedAt is the time at which the package has last asked for a list. needsList is true until that has come.
	relistedAt time.Time
	needsList  bool
	// silentUntil keeps a cache stalled that only a list has brought up to date.
	silentUntil time.Time
}

type position struct {
	version string
	movedAt time.Time
	lists   int
}

func (p *progress) current() position {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.position
}

func (p *progress) lastChange() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return apiserver.ParseVersion(p.changed)
}

// BeginList is also for a watch with initial events.
func (p *progress) BeginList() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.version = ""
}

func (p *progress) NotePage(page runtime.Object, now time.Time) {
	list, err := meta.ListAccessor(page)
	if err != nil {
		return
	}
	if list.GetContinue() == "" {
		p.EndList(list.GetResourceVersion(), now)
	}
}

func (p *progress) EndList(version string, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.version = version
	p.changed = version
	p.listed = version
	p.movedAt = now
	p.behindSince = time.Time{}
	p.isRewound = false
	p.lists++
	p.hasLostEvents = false
	p.needsList = false
}

// NoteEvent returns false for a bookmark that repeats the version, as those of a stuck API server do.
func (p *progress) NoteEvent(kind watch.EventType, version string, now time.Time) (hasMoved bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if kind == watch.Bookmark && version == p.version {
		return false
	}
	if kind != watch.Bookmark {
		p.changed = version
	}
	p.version = version
	p.movedAt = now
	p.behindSince = time.Time{}
	p.silentUntil = time.Time{}
	return true
}

func (p *progress) addTo(found *cachestate.Evidence, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found.IsRewound = p.isRewound
	if !p.behindSince.IsZero() {
		found.Missing = max(found.Missing, now.Sub(p.behindSince))
	}
	if now.Before(p.silentUntil) {
		found.Failure = cmp.Or(found.Failure, cachestate.ReasonSilent)
		found.Failing = max(found.Failing, cachestate.StalledAfter)
	}
}
