// Package tester provides the parts of the course's tester that labs use, for servers in separate processes.
package tester

import (
	"fmt"
	"sync"

	"6.5840/labrpc"
)

// Tgid identifies a group of servers. There is only one group.
type Tgid int

// GRP0 is that group.
const GRP0 Tgid = 0

// ServerName is the name under which clerks know a server. The index counts from 0.
func ServerName(group Tgid, index int) string {
	return fmt.Sprintf("server-%d-%d", group, index)
}

// IService is an RPC service.
type IService interface{}

// TesterClnt is a stub, because the course's tester is not running.
type TesterClnt struct{}

// UseRaftStateMachine is true if the course's Raft replaces the student's.
var UseRaftStateMachine = false

// MaxRaftState is the log size at which a server should take a snapshot; -1 disables snapshots.
var MaxRaftState = -1

// Annotate does nothing.
func Annotate(details ...interface{}) {}

// A Clnt calls servers by their names.
type Clnt struct {
	mu   sync.Mutex
	ends map[string]*labrpc.ClientEnd
}

// MakeClnt returns a client with separate connections for one clerk.
func MakeClnt(ends map[string]*labrpc.ClientEnd) *Clnt {
	return &Clnt{ends: ends}
}

// Call forwards to the server's ClientEnd.
func (clnt *Clnt) Call(server string, method string, args interface{}, reply interface{}) bool {
	clnt.mu.Lock()
	end := clnt.ends[server]
	clnt.mu.Unlock()
	return end != nil && end.Call(method, args, reply)
}
