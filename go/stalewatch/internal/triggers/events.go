// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "sync"

// eventLog is what the informers of one API server have recently delivered, as far as it explains an add to a queue.
type eventLog struct {
	replays    replays
	deliveries deliveries
	// pending has the *pendingEvents of each gate's queue as a key.
	pending sync.Map
}
