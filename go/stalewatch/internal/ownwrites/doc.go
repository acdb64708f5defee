// SPDX-License-Identifier: Apache-2.0

// Package ownwrites follows each write of the process until the caches have it, and makes cached reads show it
// meanwhile.
//
// send.go sees the response, and write.go finds out what the request has done. Each informer has a table (table.go), in
// which the write goes through the states of row.go, and staleness.go reports how far the cache is behind. reads.go
// sees each read, and overlay.go corrects it with the responses. Where a response doesn't tell the result, lookup.go
// asks the API server, or read_wait.go makes the read wait.
package ownwrites
