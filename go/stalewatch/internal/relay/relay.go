// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

const (
	// dormantAfter outlasts client-go's longest backoff of one minute, and ends before a cache would count as stalled.
	dormantAfter = 75 * time.Second
	// forgottenAfter allows for a reflector that is only held up, as by its client's rate limit or a slow Transform.
	forgottenAfter = 10 * time.Minute
)

// relay follows an informer that the package hasn't created, from inside the transport.
//
// A factory builds its informers' ListerWatchers itself, so we can't wrap them. The relay takes the reflector's HTTP
// requests instead, and runs them through the same observedSource as a manager's informer. client-go gets the API
// server's own bytes, and the relay only reads each object's key and version, which it keeps in a mirror for audits.
//
// Two things can only be seen in what the reflector does next. If it lists again instead of watching, it couldn't
// decode the list. If it sends nothing more, it has stopped: the relay turns dormant, which hides its metrics, and is
// forgotten later.
//
// list.go and watch.go handle the two kinds of request.
type relay struct {
	informer *healing.Informer
	owner    *Relays
	key      relayKey
	mirror   mirror

	mu sync.Mutex
	// requests counts the reflector's requests, so that the end of one can't affect the next.
	requests int
	idle     *time.Timer
	// awaitsReaction is true from a successful list or page until the reflector's next request.
	awaitsReaction bool
}

type relayKey struct {
	reflector string
	// collection is the path with the selectors.
	collection string
}

// Relays has those of one rest.Config.
type Relays struct {
	Group *healing.Group
	// NewInformer returns one that is yet to be followed.
	NewInformer func(listed apiserver.Target, isExempt bool) *healing.Informer
	// Client sends renewals and audits. The headers of a reflector's request have a token that may have expired by then.
	Client *http.Client

	mu    sync.Mutex
	byKey map[relayKey]*relay
}

// RoundTrip returns false for a request that isn't a reflector's, or that we can't follow.
func (all *Relays) RoundTrip(
	request *http.Request, listed apiserver.Target, next http.RoundTripper,
) (*http.Response, bool, error) {
	if request.Method != http.MethodGet || listed.Name != "" || !isReadable(request) {
		return nil, false, nil
	}
	query := request.URL.Query()
	key := relayKey{reflector: callingReflector(), collection: collectionOf(request.URL.Path, query)}
	var options metav1.ListOptions
	if key.reflector == "" || metav1.Convert_url_Values_To_v1_ListOptions(&query, &options, nil) != nil {
		return nil, false, nil
	}
	resumes := options.Watch && (options.SendInitialEvents == nil || !*options.SendInitialEvents)
	found := all.relayFor(key, listed, query, resumes)
	if found == nil {
		return nil, false, nil
	}
	sent := &exchange{owner: all, next: next, request: request, number: found.begin(resumes, options.Continue != "")}
	if resumes && !found.canResume(options.ResourceVersion) {
		found.end(sent.number, 0)
		return nil, false, nil
	}
	send := found.list
	if options.Watch {
		send = found.watch
	}
	response, err := send(sent, options)
	return response, true, err
}

// isReadable is false if the response may be CBOR or a Table.
func isReadable(request *http.Request) bool {
	accepted := request.Header.Get("Accept")
	return !strings.Contains(accepted, "cbor") && !strings.Contains(accepted, "as=Table")
}

func collectionOf(path string, query url.Values) string {
	for _, name := range []string{"labelSelector", "fieldSelector"} {
		if selector := query.Get(name); selector != "" {
			path += " " + name + "=" + selector
		}
	}
	return path
}

// relayFor returns nil for a watch that resumes from a list that we haven't seen.
func (all *Relays) relayFor(key relayKey, listed apiserver.Target, query url.Values, resumes bool) *relay {
	all.mu.Lock()
	defer all.mu.Unlock()
	if found := all.byKey[key]; found != nil {
		return found
	}
	if resumes {
		for _, other := range all.byKey {
			if other.key.reflector == key.reflector && other.abandonList() {
				all.Group.Logger.Error(nil, "Informer lists and watches different objects, so its cache can't be right",
					"list", other.key.collection, "watch", key.collection,
					"remedy", "Give its ListFunc and WatchFunc the same resource, namespace and selectors.")
			}
		}
		return nil
	}
	// Audits would take the objects of other shards for lost events.
	created := &relay{informer: all.NewInformer(listed, query.Has("shardSelector")), owner: all, key: key}
	created.mirror.informer = created.informer
	created.informer.FollowMirror(&created.mirror, &created.mirror, created)
	if all.byKey == nil {
		all.byKey = map[relayKey]*relay{}
	}
	all.byKey[key] = created
	return created
}

// begin returns the number of the request, and draws the conclusion about the list before it.
func (r *relay) begin(resumes, continues bool) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.idle != nil {
		r.idle.Stop()
	}
	wasDormant := r.informer.IsDormant.Swap(false)
	if resumes {
		r.mirror.acceptList()
	} else if r.awaitsReaction && !continues && !wasDormant {
		const message = "client-go has listed again instead of watching, and its log has the reason"
		failure := cachestate.Failure{Reason: cachestate.ReasonUndecodable, Message: message}
		r.informer.Health.FailUntilAccepted(failure, time.Now())
		r.informer.Count(telemetry.ListFailures, cachestate.LabelDecodeError, healing.PurposeCache)
	}
	r.awaitsReaction = false
	r.requests++
	return r.requests
}

// canResume is false if the mirror wouldn't stay like the store. Without a version, a watch starts with all objects
// in any order, so we couldn't renew it.
func (r *relay) canResume(version string) bool {
	if r.mirror.HasSynced() && version != "" && version != apiserver.AnyVersion {
		return true
	}
	r.informer.Logger().Info("Cannot follow a watch that doesn't continue a known list",
		"remedy", "Let the informer's ListFunc and WatchFunc pass on the options that they get.")
	return false
}

// abandonList returns true if the reflector had yet to react to a list.
func (r *relay) abandonList() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.awaitsReaction && !r.informer.IsDormant.Swap(true)
}

// end is for the end of a request. Unless another one follows within the limit, the reflector has stopped.
func (r *relay) end(number int, limit time.Duration) {
	r.after(number, limit, func() {
		r.informer.IsDormant.Store(true)
		go r.after(number, forgottenAfter, r.forget)
	})
}

// after calls do with the mutex, unless the reflector sends another request first.
func (r *relay) after(number int, delay time.Duration, do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.requests != number {
		return
	}
	r.idle = time.AfterFunc(delay, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.requests == number {
			do()
		}
	})
}

func (r *relay) forget() {
	r.mirror.isForgotten.Store(true)
	r.informer.Poller.Wake()
	// relayFor takes both mutexes in the other order.
	go func() {
		all := r.owner
		all.mu.Lock()
		defer all.mu.Unlock()
		delete(all.byKey, r.key)
	}()
}
