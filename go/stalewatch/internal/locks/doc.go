// SPDX-License-Identifier: Apache-2.0

// Package locks reads from behind those locks of client-go that a program's own code can hold forever.
package locks
