// SPDX-License-Identifier: Apache-2.0

// Package frames splits a watch into events and finds the key and version of each object, without decoding it. That
// keeps a relay cheap, because client-go decodes the same bytes anyway.
package frames
