package kvsrv

import "6.5840/kvsrv1/rpc"

type versioned struct {
	value   string
	version rpc.Tversion
}

// A Store holds values with the number of times that each was written.
type Store map[string]versioned

func (store Store) Get(args rpc.GetArgs) rpc.GetReply {
	held, isThere := store[args.Key]
	if !isThere {
		return rpc.GetReply{Err: rpc.ErrNoKey}
	}
	return rpc.GetReply{Value: held.value, Version: held.version, Err: rpc.OK}
}

func (store Store) Put(args rpc.PutArgs) rpc.PutReply {
	held, isThere := store[args.Key]
	if !isThere && args.Version != 0 {
		return rpc.PutReply{Err: rpc.ErrNoKey}
	}
	if held.version != args.Version {
		return rpc.PutReply{Err: rpc.ErrVersion}
	}
	store[args.Key] = versioned{args.Value, held.version + 1}
	return rpc.PutReply{Err: rpc.OK}
}
