// SPDX-License-Identifier: Apache-2.0

// Package cachestate decides from evidence whether a cache is stale, why, and what to do about it. It follows the same
// rules as the TypeScript library.
package cachestate
