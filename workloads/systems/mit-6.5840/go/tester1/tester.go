// Package tester offers what labs use of the course's tester, for processes of their own.
package tester

import (
	"fmt"
	"sync"

	"6.5840/labrpc"
)

// Tgid is the number of a group of servers; there is one.
type Tgid int

// GRP0 is that group.
const GRP0 Tgid = 0

// ServerName is the name under which clerks know a server. The index counts from 0.
func ServerName(group Tgid, index int) string {
	return fmt.Sprintf("server-%d-%d", group, index)
}

// IService is something that others may call.
type IService interface{}

// TesterClnt reaches the course's tester; here is none.
type TesterClnt struct{}

// UseRaftStateMachine is true where the course puts a Raft of its own beneath the lab.
var UseRaftStateMachine = false

// MaxRaftState is from which size of its log on a server should make a snapshot; -1: never.
var MaxRaftState = -1

// Annotate has nowhere to write to.
func Annotate(details ...interface{}) {}

// A Clnt calls servers by their names.
type Clnt struct {
	mu   sync.Mutex
	ends map[string]*labrpc.ClientEnd
}

// MakeClnt is for one clerk: its connections are its own.
func MakeClnt(ends map[string]*labrpc.ClientEnd) *Clnt {
	return &Clnt{ends: ends}
}

// Call is that of the server's ClientEnd.
func (clnt *Clnt) Call(server string, method string, args interface{}, reply interface{}) bool {
	clnt.mu.Lock()
	end := clnt.ends[server]
	clnt.mu.Unlock()
	return end != nil && end.Call(method, args, reply)
}
