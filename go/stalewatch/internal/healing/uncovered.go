// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"io"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// client-go has no hook that tells a transport which informer is calling, so a relay reads the stack trace. A fork of
// the reflector, a new release or a wrapper with its own goroutine can defeat that. Such an informer works as before,
// but doesn't heal, and this file makes sure that someone can tell. It recognizes the informer by its watch alone.

// uncovered maps the name of a group to the *uncoveredWatches of that name.
var uncovered sync.Map

type uncoveredWatches struct {
	open    atomic.Int64
	logging sync.Once
}

func init() {
	telemetry.AddCollector(collectCoverage, telemetry.Informers)
}

// IsInformersWatch is true for a watch with both bookmarks and a timeout. Every reflector asks for those, whereas a
// RetryWatcher and most other callers don't.
func IsInformersWatch(request *http.Request) bool {
	query := request.URL.Query()
	return query.Get("allowWatchBookmarks") == "true" && query.Has("timeoutSeconds")
}

// SendUncovered passes on the watch of an informer that isn't followed, and counts it for as long as it's open.
func (g *Group) SendUncovered(request *http.Request, next http.RoundTripper) (*http.Response, error) {
	response, err := next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK {
		return response, err
	}
	found, _ := uncovered.LoadOrStore(g.Name, &uncoveredWatches{})
	watches := found.(*uncoveredWatches)
	watches.logging.Do(func() {
		g.Logger.Info("An informer isn't covered, so its watch won't heal", "path", request.URL.Path,
			"remedy", "Create it with clientgo.NewInformer, and pass its ListOptions on.")
	})
	watches.open.Add(1)
	response.Body = countedBody{response.Body, sync.OnceFunc(func() { watches.open.Add(-1) })}
	return response, nil
}

type countedBody struct {
	io.ReadCloser
	onClose func()
}

func (b countedBody) Close() error {
	b.onClose()
	return b.ReadCloser.Close()
}

func collectCoverage(out chan<- prometheus.Metric) {
	type counts struct{ covered, uncovered float64 }
	byName := map[string]counts{}
	for each := range runningCaches {
		byName[each.Group.Name] = counts{covered: byName[each.Group.Name].covered + 1}
	}
	for name, watches := range uncovered.Range {
		if open := watches.(*uncoveredWatches).open.Load(); open > 0 {
			byName[name.(string)] = counts{byName[name.(string)].covered, float64(open)}
		}
	}
	for name, each := range byName {
		out <- telemetry.GaugeValue(telemetry.Informers, each.covered, name, "true")
		out <- telemetry.GaugeValue(telemetry.Informers, each.uncovered, name, "false")
	}
}
