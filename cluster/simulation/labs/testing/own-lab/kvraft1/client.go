package kvraft

import (
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/kvtest1"
	"6.5840/tester1"
)

type Clerk struct {
	clnt    *tester.Clnt
	servers []string
	// Who answered last.
	leader int
}

func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk {
	return &Clerk{clnt: clnt, servers: servers}
}

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	for {
		reply := rpc.GetReply{}
		isAnswered := ck.clnt.Call(ck.servers[ck.leader], "KVServer.Get", &rpc.GetArgs{Key: key}, &reply)
		if isAnswered && reply.Err != rpc.ErrWrongLeader {
			return reply.Value, reply.Version, reply.Err
		}
		ck.askNext()
	}
}

func (ck *Clerk) Put(key string, value string, version rpc.Tversion) rpc.Err {
	args := rpc.PutArgs{Key: key, Value: value, Version: version}
	isDoubtful := false
	for {
		reply := rpc.PutReply{}
		isAnswered := ck.clnt.Call(ck.servers[ck.leader], "KVServer.Put", &args, &reply)
		if isAnswered && reply.Err != rpc.ErrWrongLeader {
			if reply.Err == rpc.ErrVersion && isDoubtful {
				return rpc.ErrMaybe
			}
			return reply.Err
		}
		// Who says that it does not lead may have led when it was asked.
		isDoubtful = true
		ck.askNext()
	}
}

func (ck *Clerk) askNext() {
	ck.leader = (ck.leader + 1) % len(ck.servers)
	if ck.leader == 0 {
		time.Sleep(20 * time.Millisecond)
	}
}
