package lab

import (
	"sync/atomic"
	"time"
)

// An isolated leader blocks its clerks until the partition heals. Most clients wait, and so learn the outcome of their
// requests. Clients whose home is the last node continue on other servers, with new clerks.
const impatientAfter = 800 * time.Millisecond

// While this many clerks are working on an operation, every client waits, so that an outage does not pile up clerks.
const runningMax = 64

var running int32

// A session is the clerk of one client. The clerk is created by the first operation, because MakeClerk may block.
type session struct {
	makeClerk interface{}
	addresses []string
	network   *clerkNetwork
	clerk     *clerk
	isBusy    int32
}

// The new session is reserved for its first operation.
func newSession(makeClerk interface{}, addresses []string) *session {
	return &session{makeClerk: makeClerk, addresses: addresses, network: newClerkNetwork(addresses), isBusy: 1}
}

// Returns false if the clerk is still working on an earlier operation, or was abandoned during one.
func (own *session) reserve() bool {
	return atomic.CompareAndSwapInt32(&own.isBusy, 0, 1)
}

// Runs one operation on a reserved session. For a patient client it returns when the clerk does, which may be never.
func (own *session) do(asked question, isPatient bool) answer {
	if !registerProcess(own.addresses) {
		// Clients retry at once after a failure, which would fill the history.
		time.Sleep(100 * time.Millisecond)
		return answer{Type: "fail", Error: errClerksRestarted}
	}
	if own.clerk == nil {
		made := newClerk(own.makeClerk, own.network)
		own.clerk = &made
	}
	var tooLate <-chan time.Time
	if !isPatient && atomic.LoadInt32(&running) < runningMax {
		tooLate = time.After(impatientAfter)
	}
	done := make(chan answer, 1)
	atomic.AddInt32(&running, 1)
	go func() {
		defer atomic.AddInt32(&running, -1)
		done <- own.clerk.do(asked)
	}()
	select {
	case told := <-done:
		atomic.StoreInt32(&own.isBusy, 0)
		return told
	case <-tooLate:
		own.network.abandon()
		return answer{Type: "info", Error: "the client stopped waiting"}
	}
}
