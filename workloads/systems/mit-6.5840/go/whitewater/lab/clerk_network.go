package lab

import (
	"sync"
	"time"

	"6.5840/labrpc"
)

const (
	// All abandoned clerks together send at most one request per interval.
	abandonedInterval = 20 * time.Millisecond
	// A request that gets no turn within turnWithin is lost, and its call returns after lostAfter.
	turnWithin = 50 * time.Millisecond
	lostAfter  = time.Second
)

var abandonedTurns = time.Tick(abandonedInterval)

// A clerkNetwork connects one clerk to the servers. It only delays and loses requests, as the course's network may.
type clerkNetwork struct {
	ends []*labrpc.ClientEnd

	mu          sync.Mutex
	firstServer int
	lossesLeft  int
	isAbandoned bool
}

func newClerkNetwork(addresses []string) *clerkNetwork {
	network := &clerkNetwork{ends: endsOf(addresses)}
	for server, end := range network.ends {
		server := server
		end.IsLost = func() bool { return network.isLost(server) }
	}
	return network
}

// Loses the clerk's first requests to the servers before this one. Otherwise all new clerks would start at server 0,
// and none would reach the new leader while server 0 is a leader that has been cut off.
func (network *clerkNetwork) steerTo(server int) {
	network.mu.Lock()
	defer network.mu.Unlock()
	network.firstServer, network.lossesLeft = server, server
}

// A clerk retries until its operation succeeds, even if nobody waits for the result. Abandoned clerks are throttled, so
// that they take little CPU during an outage. They are not blocked, so that they finish after the outage.
func (network *clerkNetwork) abandon() {
	network.mu.Lock()
	network.isAbandoned = true
	network.mu.Unlock()
	for _, end := range network.ends {
		end.Close()
	}
}

func (network *clerkNetwork) isLost(server int) bool {
	network.mu.Lock()
	if server == network.firstServer {
		network.lossesLeft = 0
	}
	isSteered, isAbandoned := network.lossesLeft > 0, network.isAbandoned
	if isSteered {
		network.lossesLeft--
	}
	network.mu.Unlock()
	if isSteered || !isAbandoned {
		return isSteered
	}
	select {
	case <-abandonedTurns:
		return false
	case <-time.After(turnWithin):
		time.Sleep(lostAfter)
		return true
	}
}
