package kvraft

import (
	"crypto/rand"
	"math/big"

	"6.5840/labrpc"
)

type Clerk struct {
	servers []*labrpc.ClientEnd
	leader  int
	id      int64
	number  int
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	id, _ := rand.Int(rand.Reader, big.NewInt(1<<62))
	return &Clerk{servers: servers, id: id.Int64()}
}

func (ck *Clerk) do(kind, key, value string) string {
	ck.number++
	for {
		reply := Reply{}
		if ck.servers[ck.leader].Call("KVServer.Do", &Op{ck.id, ck.number, kind, key, value}, &reply) && reply.IsDone {
			return reply.Value
		}
		ck.leader = (ck.leader + 1) % len(ck.servers)
	}
}

func (ck *Clerk) Get(key string) string    { return ck.do("Get", key, "") }
func (ck *Clerk) Put(key, value string)    { ck.do("Put", key, value) }
func (ck *Clerk) Append(key, value string) { ck.do("Append", key, value) }
