// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"reflect"
	"runtime"
	"strings"
)

// MethodPrefix returns what the methods of a pointer to the type start with in a stack trace. Unlike a literal, it
// follows a type that is renamed or moved.
func MethodPrefix[receiver any]() string {
	named := reflect.TypeFor[receiver]()
	return named.PkgPath() + ".(*" + named.Name() + ")."
}

var (
	// SourceMethod is on the stack during a list of an informer that the package has created.
	SourceMethod  = MethodPrefix[observedSource]()
	handlerMethod = MethodPrefix[timedHandler]()
)

// IsInEventHandler is true in a predicate or a mapping function. Those handle one event at a time, so a wait for each
// would hold up all later ones, and an object that they miss gets an event of its own anyway. Their context has nothing
// that tells them from other code, so we look for our own wrapper on the stack.
func IsInEventHandler() bool {
	callers := make([]uintptr, 128)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, hasMore := frames.Next()
		if strings.HasPrefix(frame.Function, handlerMethod) {
			return true
		}
		if !hasMore {
			return false
		}
	}
}
