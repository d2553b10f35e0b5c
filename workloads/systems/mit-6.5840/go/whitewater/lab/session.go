package lab

import (
	"sync/atomic"
	"time"
)

// A leader that is cut off lets its clerks wait until the others hear it again. Most clients do wait, and find out what
// became of what they asked it for. Those whose home is the last node go on elsewhere, through new clerks.
const impatientAfter = 800 * time.Millisecond

// A session is the clerk of one client. The clerk is created by the first operation, because MakeClerk may block.
type session struct {
	makeClerk interface{}
	network   *clerkNetwork
	clerk     *clerk
	isBusy    int32
}

// The new session is reserved for its first operation.
func newSession(makeClerk interface{}, addresses []string) *session {
	return &session{makeClerk: makeClerk, network: newClerkNetwork(addresses), isBusy: 1}
}

// Returns false if the clerk is still working on an earlier operation, or was abandoned during one.
func (own *session) reserve() bool {
	return atomic.CompareAndSwapInt32(&own.isBusy, 0, 1)
}

// Runs one operation on a reserved session. For a patient client it returns when the clerk does, which may be never.
func (own *session) do(asked question, isPatient bool) answer {
	var tooLate <-chan time.Time
	if own.clerk == nil {
		// A new clerk may need a while to find the leader, so every client waits for its first operation.
		made := newClerk(own.makeClerk, own.network)
		own.clerk = &made
	} else if !isPatient {
		tooLate = time.After(impatientAfter)
	}
	done := make(chan answer, 1)
	go func() { done <- own.clerk.do(asked) }()
	select {
	case told := <-done:
		atomic.StoreInt32(&own.isBusy, 0)
		return told
	case <-tooLate:
		own.network.abandon()
		return answer{Type: "info", Error: "the client has lost patience"}
	}
}
