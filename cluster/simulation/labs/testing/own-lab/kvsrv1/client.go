package kvsrv

import (
	"6.5840/kvsrv1/rpc"
	"6.5840/kvtest1"
	"6.5840/tester1"
)

type Clerk struct {
	clnt   *tester.Clnt
	server string
}

func MakeClerk(clnt *tester.Clnt, server string) kvtest.IKVClerk {
	return &Clerk{clnt, server}
}

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	for {
		reply := rpc.GetReply{}
		if ck.clnt.Call(ck.server, "KVServer.Get", &rpc.GetArgs{Key: key}, &reply) {
			return reply.Value, reply.Version, reply.Err
		}
	}
}

func (ck *Clerk) Put(key string, value string, version rpc.Tversion) rpc.Err {
	for isFirst := true; ; isFirst = false {
		reply := rpc.PutReply{}
		args := rpc.PutArgs{Key: key, Value: value, Version: version}
		if !ck.clnt.Call(ck.server, "KVServer.Put", &args, &reply) {
			continue
		}
		if reply.Err == rpc.ErrVersion && !isFirst {
			return rpc.ErrMaybe
		}
		return reply.Err
	}
}
