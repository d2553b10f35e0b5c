package raft

type VoteArgs struct {
	Term      int
	Candidate int
	LastIndex int
	LastTerm  int
}

type VoteReply struct {
	Term      int
	IsGranted bool
}

// Asks the others for their votes in a term of its own.
func (rf *Raft) stand() {
	rf.wait()
	rf.Term++
	rf.VotedFor = rf.me
	rf.persist()
	last := len(rf.Log) - 1
	args := VoteArgs{rf.Term, rf.me, last, rf.Log[last].Term}
	votes := 0
	// With the lock held.
	count := func() {
		votes++
		if votes == len(rf.peers)/2+1 && rf.Term == args.Term {
			rf.lead()
		}
	}
	count()
	for peer := range rf.peers {
		if peer == rf.me {
			continue
		}
		go func(peer int) {
			reply := VoteReply{}
			if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.hear(reply.Term)
			if reply.IsGranted {
				count()
			}
		}(peer)
	}
}

func (rf *Raft) lead() {
	rf.isLeader = true
	rf.next = make([]int, len(rf.peers))
	rf.match = make([]int, len(rf.peers))
	for peer := range rf.peers {
		rf.next[peer] = len(rf.Log)
	}
	rf.replicate()
}

func (rf *Raft) RequestVote(args *VoteArgs, reply *VoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.hear(args.Term)
	reply.Term = rf.Term
	last := len(rf.Log) - 1
	lastTerm := rf.Log[last].Term
	isBehind := args.LastTerm < lastTerm || args.LastTerm == lastTerm && args.LastIndex < last
	isFree := rf.VotedFor == nobody || rf.VotedFor == args.Candidate
	if args.Term < rf.Term || isBehind || !isFree {
		return
	}
	reply.IsGranted = true
	rf.VotedFor = args.Candidate
	rf.persist()
	rf.wait()
}
