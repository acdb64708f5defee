// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
)

// group is what the informers of one cache, or of one rest.Config, share.
type group struct {
	healingPolicy
	name         string
	host         string
	pathPrefix   string
	syncPeriod   time.Duration
	listVersions versionLister
	listObjects  objectLister
	// hasManager is false for a program that uses only client-go.
	hasManager bool
	// home is the manager's group if this one belongs to a further cache, and otherwise nil.
	home *group

	// lifetime is only used in the manager's group, where it ends when the manager's Start returns.
	lifetime context.Context
	end      context.CancelFunc
	// troubleAt is when a request last found an API server unavailable or overloaded, or nil.
	troubleAt atomic.Pointer[time.Time]

	// Only a root uses the other fields.
	events eventLog
	// retiredConnection is the last one that has had a dead watch.
	retiredConnection atomic.Pointer[net.Conn]
}

// healingPolicy applies to all caches of a manager.
type healingPolicy struct {
	timing watchTiming
	// pollPeriod is the time between two polls of an informer.
	pollPeriod time.Duration
	renews     bool
	// auditEvery is 0 without audits.
	auditEvery     time.Duration
	firstListLimit time.Duration
	logger         logr.Logger
}

// newHealingPolicy takes 0 for the default time between audits, and a negative one for none.
func newHealingPolicy(auditEvery time.Duration, renews bool, logger logr.Logger) healingPolicy {
	return healingPolicy{
		timing:         defaultTiming,
		pollPeriod:     time.Second,
		renews:         renews,
		auditEvery:     max(0, cmp.Or(auditEvery, defaultAuditEvery)),
		firstListLimit: defaultFirstListLimit,
		logger:         logger,
	}
}

// newGroup needs a call of connect before its first informer starts.
func newGroup(name string, config *rest.Config, with healingPolicy) (*group, error) {
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	created := &group{healingPolicy: with, name: name, host: server.Host, pathPrefix: strings.TrimSuffix(server.Path, "/")}
	created.lifetime, created.end = context.WithCancel(context.Background())
	return created, nil
}

// connect takes the HTTP client of the cache, for the package's own lists.
func (g *group) connect(config *rest.Config, httpClient *http.Client) error {
	api, err := newListClient(config, httpClient)
	g.listVersions, g.listObjects = api.versions, api.objects
	return err
}

// stop is for the manager's group. The last poll of each informer finds that it has stopped, or has never run.
func (g *group) stop() {
	g.end()
	for _, each := range allInformers.list() {
		if each.group == g {
			each.poller.wake()
		}
	}
}

// hasEnded is for the manager's group.
func (g *group) hasEnded() bool {
	return g.lifetime.Err() != nil
}

// isRemote is true for a further cache with another API server than the manager's.
func (g *group) isRemote() bool {
	return g.home != nil && (g.host != g.home.host || g.pathPrefix != g.home.pathPrefix)
}

// root is the same for all caches of the manager's API server, because a write to it concerns them all.
func (g *group) root() *group {
	if g.home == nil || g.isRemote() {
		return g
	}
	return g.home
}

func (g *group) ofManager() *group {
	return cmp.Or(g.home, g)
}

// noteResponse remembers when any of the program's requests last found an API server unavailable or overloaded.
func (g *group) noteResponse(request *http.Request, response *http.Response, err error) {
	isTrouble := err != nil && !errors.Is(request.Context().Err(), context.Canceled)
	if err == nil {
		status := response.StatusCode
		isTrouble = status == http.StatusTooManyRequests || status > http.StatusInternalServerError
	}
	if isTrouble {
		now := time.Now()
		g.ofManager().troubleAt.Store(&now)
	}
}

func (g *group) hasHadTroubleSince(since time.Time) bool {
	at := g.troubleAt.Load()
	return at != nil && !since.IsZero() && at.After(since)
}
