// SPDX-License-Identifier: Apache-2.0

package triggers

import "sync"

// Log is what the informers of one API server have recently delivered, as far as it explains an add to a queue.
type Log struct {
	Replays    replays
	Deliveries Deliveries
	// pending has the *pendingEvents of each gate's queue as a key.
	pending sync.Map
}
