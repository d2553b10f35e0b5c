// Package raft keeps the logs of several servers alike. It makes no snapshots.
package raft

import (
	"bytes"
	"math/rand"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raftapi"
	"6.5840/tester1"
)

const (
	heartbeatEvery = 100 * time.Millisecond
	patience       = 500 * time.Millisecond
	nobody         = -1
)

type Entry struct {
	Term    int
	Command interface{}
}

// Persistent is what a server must remember.
type Persistent struct {
	Term     int
	VotedFor int
	// Begins with an entry of term 0 that every server has.
	Log []Entry
}

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	me        int
	persister *tester.Persister
	applied   *sync.Cond

	Persistent
	isLeader  bool
	patientTo time.Time
	commit    int
	// Of each peer: what it gets next, and how much of the log it surely has.
	next  []int
	match []int
}

func Make(
	peers []*labrpc.ClientEnd, me int, persister *tester.Persister, messages chan raftapi.ApplyMsg,
) raftapi.Raft {
	rf := &Raft{peers: peers, me: me, persister: persister}
	rf.applied = sync.NewCond(&rf.mu)
	rf.Persistent = Persistent{VotedFor: nobody, Log: []Entry{{}}}
	if kept := persister.ReadRaftState(); len(kept) > 0 {
		rf.Persistent = Persistent{}
		if err := labgob.NewDecoder(bytes.NewReader(kept)).Decode(&rf.Persistent); err != nil {
			panic(err)
		}
	}
	rf.wait()
	go rf.tick()
	go rf.apply(messages)
	return rf
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	if err := labgob.NewEncoder(&state).Encode(&rf.Persistent); err != nil {
		panic(err)
	}
	rf.persister.Save(state.Bytes(), nil)
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !rf.isLeader {
		return 0, rf.Term, false
	}
	rf.Log = append(rf.Log, Entry{rf.Term, command})
	rf.persist()
	rf.advance()
	rf.replicate()
	return len(rf.Log) - 1, rf.Term, true
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.isLeader
}

func (rf *Raft) Snapshot(int, []byte) {}

func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }

func (rf *Raft) wait() {
	rf.patientTo = time.Now().Add(patience + time.Duration(rand.Int63n(int64(patience))))
}

func (rf *Raft) tick() {
	for beat := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		rf.mu.Lock()
		if rf.isLeader && time.Since(beat) > heartbeatEvery {
			beat = time.Now()
			rf.replicate()
		}
		if !rf.isLeader && time.Now().After(rf.patientTo) {
			rf.stand()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) apply(messages chan<- raftapi.ApplyMsg) {
	for index := 1; ; index++ {
		rf.mu.Lock()
		for rf.commit < index {
			rf.applied.Wait()
		}
		command := rf.Log[index].Command
		rf.mu.Unlock()
		messages <- raftapi.ApplyMsg{CommandValid: true, Command: command, CommandIndex: index}
	}
}

// Hears of a term. A newer one ends what this server was in its own.
func (rf *Raft) hear(term int) {
	if term > rf.Term {
		if rf.isLeader {
			rf.wait()
		}
		rf.Term, rf.VotedFor, rf.isLeader = term, nobody, false
		rf.persist()
	}
}
