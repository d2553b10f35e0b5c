package raft

import "sort"

type AppendArgs struct {
	Term    int
	Before  int
	TermOf  int
	Entries []Entry
	Commit  int
}

type AppendReply struct {
	Term    int
	IsTaken bool
	// Where to try next, if it was not.
	Next int
}

// Sends every peer what it does not have, or a heartbeat.
func (rf *Raft) replicate() {
	for peer := range rf.peers {
		if peer == rf.me {
			continue
		}
		before := rf.next[peer] - 1
		entries := append([]Entry{}, rf.Log[before+1:]...)
		args := AppendArgs{rf.Term, before, rf.Log[before].Term, entries, rf.commit}
		go rf.send(peer, args)
	}
}

func (rf *Raft) send(peer int, args AppendArgs) {
	reply := AppendReply{}
	if !rf.peers[peer].Call("Raft.AppendEntries", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.hear(reply.Term)
	if !rf.isLeader || rf.Term != args.Term {
		return
	}
	if !reply.IsTaken {
		if reply.Next > rf.match[peer] && reply.Next < rf.next[peer] {
			rf.next[peer] = reply.Next
		}
		return
	}
	if has := args.Before + len(args.Entries); has > rf.match[peer] {
		rf.match[peer] = has
		rf.next[peer] = has + 1
		rf.advance()
	}
}

// Commits what a majority has, once an entry of this term is among it.
func (rf *Raft) advance() {
	rf.match[rf.me] = len(rf.Log) - 1
	match := append([]int{}, rf.match...)
	sort.Ints(match)
	held := match[(len(match)-1)/2]
	if held > rf.commit && rf.Log[held].Term == rf.Term {
		rf.commit = held
		rf.applied.Broadcast()
	}
}

func (rf *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.hear(args.Term)
	reply.Term = rf.Term
	if args.Term < rf.Term {
		return
	}
	rf.wait()
	if args.Before >= len(rf.Log) {
		reply.Next = len(rf.Log)
		return
	}
	if conflict := rf.Log[args.Before].Term; conflict != args.TermOf {
		for reply.Next = args.Before; rf.Log[reply.Next-1].Term == conflict; {
			reply.Next--
		}
		return
	}
	reply.IsTaken = true
	for at, entry := range args.Entries {
		index := args.Before + 1 + at
		if index < len(rf.Log) && rf.Log[index].Term == entry.Term {
			continue
		}
		rf.Log = append(rf.Log[:index], args.Entries[at:]...)
		rf.persist()
		break
	}
	if held := args.Before + len(args.Entries); args.Commit > rf.commit && held > rf.commit {
		rf.commit = args.Commit
		if held < args.Commit {
			rf.commit = held
		}
		rf.applied.Broadcast()
	}
}
