package kvsrv

import (
	"sync"

	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	"6.5840/tester1"
)

type KVServer struct {
	mu    sync.Mutex
	store Store
}

func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	*reply = kv.store.Get(*args)
}

func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	*reply = kv.store.Put(*args)
}

func StartKVServer(_ []*labrpc.ClientEnd, _ tester.Tgid, _ int, _ *tester.Persister) []tester.IService {
	return []tester.IService{&KVServer{store: Store{}}}
}
