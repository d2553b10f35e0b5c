package kvraft

import (
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft"
)

type Op struct {
	Client int64
	Number int
	Kind   string
	Key    string
	Value  string
}

type Reply struct {
	IsDone bool
	Value  string
}

type last struct {
	number int
	value  string
}

type KVServer struct {
	mu     sync.Mutex
	rf     *raft.Raft
	values map[string]string
	last   map[int64]last
}

func (kv *KVServer) Do(args *Op, reply *Reply) {
	_, term, isLeader := kv.rf.Start(*args)
	for isLeader {
		kv.mu.Lock()
		done := kv.last[args.Client]
		kv.mu.Unlock()
		if done.number >= args.Number {
			reply.IsDone, reply.Value = done.number == args.Number, done.value
			return
		}
		time.Sleep(time.Millisecond)
		now, leads := kv.rf.GetState()
		isLeader = leads && now == term
	}
}

func (kv *KVServer) apply(messages <-chan raft.ApplyMsg) {
	for message := range messages {
		op := message.Command.(Op)
		kv.mu.Lock()
		if kv.last[op.Client].number < op.Number {
			value := kv.values[op.Key]
			if op.Kind == "Put" {
				kv.values[op.Key] = op.Value
			}
			if op.Kind == "Append" {
				kv.values[op.Key] += op.Value
			}
			kv.last[op.Client] = last{op.Number, value}
		}
		kv.mu.Unlock()
	}
}

func StartKVServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int) *KVServer {
	labgob.Register(Op{})
	messages := make(chan raft.ApplyMsg)
	kv := &KVServer{values: map[string]string{}, last: map[int64]last{}}
	kv.rf = raft.Make(servers, me, persister, messages)
	go kv.apply(messages)
	return kv
}
