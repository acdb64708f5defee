// SPDX-License-Identifier: Apache-2.0

// Package clock has the monotonic time that the other packages share, and aligns their timers.
package clock
