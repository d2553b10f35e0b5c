package kvraft

import (
	"math/rand"
	"sync"
	"time"

	"6.5840/kvsrv1"
	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft1"
	"6.5840/raftapi"
	"6.5840/tester1"
)

// An Op is what the log holds: one of the two requests.
type Op struct {
	Id  int64
	Get *rpc.GetArgs
	Put *rpc.PutArgs
}

type applied struct {
	id  int64
	get rpc.GetReply
	put rpc.PutReply
}

type KVServer struct {
	rf    raftapi.Raft
	mu    sync.Mutex
	store kvsrv.Store
	// By the index in the log at which somebody waits.
	waiting map[int]chan applied
}

func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	done, isDone := kv.submit(Op{Get: args})
	*reply = done.get
	if !isDone {
		reply.Err = rpc.ErrWrongLeader
	}
}

func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	done, isDone := kv.submit(Op{Put: args})
	*reply = done.put
	if !isDone {
		reply.Err = rpc.ErrWrongLeader
	}
}

// False when this server does not lead, or no longer.
func (kv *KVServer) submit(op Op) (applied, bool) {
	op.Id = rand.Int63()
	kv.mu.Lock()
	index, term, isLeader := kv.rf.Start(op)
	if !isLeader {
		kv.mu.Unlock()
		return applied{}, false
	}
	done := make(chan applied, 1)
	kv.waiting[index] = done
	kv.mu.Unlock()
	for {
		select {
		case what := <-done:
			return what, what.id == op.Id
		case <-time.After(100 * time.Millisecond):
			if now, isLeader := kv.rf.GetState(); now != term || !isLeader {
				return applied{}, false
			}
		}
	}
}

func (kv *KVServer) apply(messages <-chan raftapi.ApplyMsg) {
	for message := range messages {
		op := message.Command.(Op)
		done := applied{id: op.Id}
		kv.mu.Lock()
		if op.Get != nil {
			done.get = kv.store.Get(*op.Get)
		} else {
			done.put = kv.store.Put(*op.Put)
		}
		if waiting, isAwaited := kv.waiting[message.CommandIndex]; isAwaited {
			waiting <- done
			delete(kv.waiting, message.CommandIndex)
		}
		kv.mu.Unlock()
	}
}

func StartKVServer(
	servers []*labrpc.ClientEnd, _ tester.Tgid, me int, persister *tester.Persister, _ int,
) []tester.IService {
	labgob.Register(Op{})
	messages := make(chan raftapi.ApplyMsg)
	kv := &KVServer{store: kvsrv.Store{}, waiting: map[int]chan applied{}}
	kv.rf = raft.Make(servers, me, persister, messages)
	go kv.apply(messages)
	return []tester.IService{kv, kv.rf}
}
