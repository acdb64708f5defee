// SPDX-License-Identifier: Apache-2.0

// Package relay heals an informer that the module hasn't created, such as that of a factory, from inside the HTTP
// transport. Start at relay.go.
package relay
