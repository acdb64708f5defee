// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// Group is what the informers of one cache, or of one rest.Config, share.
type Group struct {
	Policy
	Name         string
	server       *url.URL
	Host         string
	PathPrefix   string
	SyncPeriod   time.Duration
	ListVersions apiserver.VersionLister
	ListObjects  apiserver.ObjectLister
	// HasManager is false for a program that uses only client-go.
	HasManager bool
	// Home is the manager's group if this one belongs to a further cache, and otherwise nil.
	Home *Group

	// Lifetime is only used in the manager's group, where it ends when the manager's Start returns.
	Lifetime context.Context
	end      context.CancelFunc
	// troubleAt is when a request last found an API server unavailable or overloaded, or nil.
	troubleAt atomic.Pointer[time.Time]

	// Only a root uses the other fields.
	Events triggers.Log
	// retiredConnection is the last one that has had a dead watch.
	retiredConnection atomic.Pointer[net.Conn]
}

// Policy applies to all caches of a manager.
type Policy struct {
	Timing WatchTiming
	// PollPeriod is the time between two polls of an informer.
	PollPeriod time.Duration
	renews     bool
	// AuditEvery is 0 without audits.
	AuditEvery     time.Duration
	firstListLimit time.Duration
	Logger         logr.Logger
}

// NewPolicy takes 0 for the default time between audits, and a negative one for none.
func NewPolicy(auditEvery time.Duration, renews bool, logger logr.Logger) Policy {
	return Policy{
		Timing:         defaultTiming,
		PollPeriod:     time.Second,
		renews:         renews,
		AuditEvery:     max(0, cmp.Or(auditEvery, defaultAuditEvery)),
		firstListLimit: defaultFirstListLimit,
		Logger:         logger,
	}
}

// NewGroup needs a call of Connect before its first informer starts.
func NewGroup(name string, config *rest.Config, with Policy) (*Group, error) {
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	created := &Group{
		Policy: with, Name: name, server: server, Host: server.Host, PathPrefix: strings.TrimSuffix(server.Path, "/"),
	}
	created.Lifetime, created.end = context.WithCancel(context.Background())
	return created, nil
}

// Connect takes the HTTP client of the cache, for the package's own lists.
func (g *Group) Connect(httpClient *http.Client) {
	api := apiserver.ListClient{Server: g.server, Client: httpClient}
	g.ListVersions, g.ListObjects = api.Versions, api.Objects
}

// Stop is for the manager's group. The last poll of each informer finds that it has stopped, or has never run.
func (g *Group) Stop() {
	g.end()
	for _, each := range AllInformers.List() {
		if each.Group == g {
			each.Poller.Wake()
		}
	}
}

// HasEnded is for the manager's group.
func (g *Group) HasEnded() bool {
	return g.Lifetime.Err() != nil
}

// isRemote is true for a further cache with another API server than the manager's.
func (g *Group) isRemote() bool {
	return g.Home != nil && (g.Host != g.Home.Host || g.PathPrefix != g.Home.PathPrefix)
}

// Root is the same for all caches of the manager's API server, because a write to it concerns them all.
func (g *Group) Root() *Group {
	if g.Home == nil || g.isRemote() {
		return g
	}
	return g.Home
}

func (g *Group) OfManager() *Group {
	return cmp.Or(g.Home, g)
}

// NoteResponse remembers when any of the program's requests last found an API server unavailable or overloaded.
func (g *Group) NoteResponse(request *http.Request, response *http.Response, err error) {
	isTrouble := err != nil && !errors.Is(request.Context().Err(), context.Canceled)
	if err == nil {
		status := response.StatusCode
		isTrouble = status == http.StatusTooManyRequests || status > http.StatusInternalServerError
	}
	if isTrouble {
		now := time.Now()
		g.OfManager().troubleAt.Store(&now)
	}
}

func (g *Group) hasHadTroubleSince(since time.Time) bool {
	at := g.troubleAt.Load()
	return at != nil && !since.IsZero() && at.After(since)
}
