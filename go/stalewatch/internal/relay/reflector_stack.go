// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"regexp"
	"runtime/debug"

	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/healing"
)

// A reflector's list looks like any other, and two informers may watch the same URL. Before client-go 0.33, its
// requests don't even carry a context. But the transport runs on the caller's goroutine, so the stack trace shows
// whether that is a reflector, and which one: it watches on one goroutine for life, and starts another for each list.
// An informer that this fails to recognize shows in stalewatch_informers.

var (
	reflectorMethod = healing.MethodPrefix[toolscache.Reflector]()
	reflectorFrame  = []byte("\n" + reflectorMethod)
	// sourceFrame means that the package already follows the informer.
	sourceFrame = []byte("\n" + healing.SourceMethod)

	currentGoroutine = regexp.MustCompile(`^goroutine (\d+) `)
	parentReflector  = regexp.MustCompile(`\ncreated by ` + regexp.QuoteMeta(reflectorMethod) + `\S+ in goroutine (\d+)\n`)
)

// callingReflector returns an ID of the reflector that is sending a request, or nothing for any other caller.
func callingReflector() string {
	stack := debug.Stack()
	if !bytes.Contains(stack, reflectorFrame) || bytes.Contains(stack, sourceFrame) {
		return ""
	}
	for _, pattern := range []*regexp.Regexp{parentReflector, currentGoroutine} {
		if found := pattern.FindSubmatch(stack); found != nil {
			return string(found[1])
		}
	}
	return ""
}
