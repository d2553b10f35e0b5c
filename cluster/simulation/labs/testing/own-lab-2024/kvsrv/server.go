package kvsrv

import "sync"

type last struct {
	number int
	value  string
}

type KVServer struct {
	mu     sync.Mutex
	values map[string]string
	last   map[int64]last
}

func (kv *KVServer) Do(args *Request, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	before := kv.last[args.Client]
	if before.number == args.Number {
		reply.Value = before.value
		return
	}
	reply.Value = kv.values[args.Key]
	if args.Kind == "Put" {
		kv.values[args.Key] = args.Value
	}
	if args.Kind == "Append" {
		kv.values[args.Key] += args.Value
	}
	kv.last[args.Client] = last{args.Number, reply.Value}
}

func StartKVServer() *KVServer {
	return &KVServer{values: map[string]string{}, last: map[int64]last{}}
}
