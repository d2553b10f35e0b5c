package kvsrv

import (
	"crypto/rand"
	"math/big"

	"6.5840/labrpc"
)

type Clerk struct {
	server *labrpc.ClientEnd
	id     int64
	number int
}

func MakeClerk(server *labrpc.ClientEnd) *Clerk {
	id, _ := rand.Int(rand.Reader, big.NewInt(1<<62))
	return &Clerk{server: server, id: id.Int64()}
}

func (ck *Clerk) do(kind, key, value string) string {
	ck.number++
	for {
		reply := Reply{}
		if ck.server.Call("KVServer.Do", &Request{ck.id, ck.number, kind, key, value}, &reply) {
			return reply.Value
		}
	}
}

func (ck *Clerk) Get(key string) string           { return ck.do("Get", key, "") }
func (ck *Clerk) Put(key, value string)           { ck.do("Put", key, value) }
func (ck *Clerk) Append(key, value string) string { return ck.do("Append", key, value) }
