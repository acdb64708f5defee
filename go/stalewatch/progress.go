// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
)

// progress is what the lists and watches of an informer have delivered, and the proof that the API server has more. It
// does not read the store, from which a Transform or a custom informer may have dropped something.
type progress struct {
	mu sync.Mutex
	position
	// changed is the version of the last list or change, and listed that of the last list.
	changed   string
	listed    string
	checkedAt time.Time
	// behindSince is the time at which a check has found a change that is still missing, or zero.
	behindSince time.Time
	isRewound   bool
	// disputedCount is the number of objects that a check has contradicted, until the next list.
	disputedCount *int
	// relistedAt is the time at which the package has last asked for a list. needsList is true until that has come.
	relistedAt time.Time
	needsList  bool
	// silentUntil keeps a cache stalled that only a list has brought up to date.
	silentUntil time.Time
}

type position struct {
	version string
	objects int
	movedAt time.Time
	// ignoresCounts means that a list has refuted the count of a check.
	ignoresCounts bool
}

func (p *progress) current() position {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.position
}

func (p *progress) lastChange() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return parseVersion(p.changed)
}

// beginList is also for a watch with initial events.
func (p *progress) beginList() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.version = ""
	p.objects = 0
}

func (p *progress) notePage(page runtime.Object, now time.Time) {
	list, err := meta.ListAccessor(page)
	if err != nil {
		return
	}
	p.mu.Lock()
	p.objects += meta.LenList(page)
	p.mu.Unlock()
	if list.GetContinue() == "" {
		p.endList(list.GetResourceVersion(), now)
	}
}

func (p *progress) endList(version string, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.version = version
	p.changed = version
	p.listed = version
	p.movedAt = now
	p.behindSince = time.Time{}
	p.isRewound = false
	if p.needsList && p.disputedCount != nil && *p.disputedCount == p.objects {
		p.ignoresCounts = true
		p.silentUntil = time.Time{}
	}
	p.disputedCount = nil
	p.needsList = false
}

// noteEvent returns false for a bookmark that repeats the version, as those of a stuck API server do.
func (p *progress) noteEvent(kind watch.EventType, version string, now time.Time) (hasMoved bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case kind == watch.Added:
		p.objects++
	case kind == watch.Deleted:
		p.objects--
	case kind == watch.Bookmark && version == p.version:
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

func (p *progress) addTo(found *evidence, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found.isRewound = p.isRewound
	if !p.behindSince.IsZero() {
		found.missing = max(found.missing, now.Sub(p.behindSince))
	}
	if now.Before(p.silentUntil) {
		found.failure = cmp.Or(found.failure, reasonSilent)
		found.failing = max(found.failing, stalledAfter)
	}
}
