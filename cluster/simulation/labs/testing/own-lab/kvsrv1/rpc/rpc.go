// Package rpc has the signatures of the course's.
package rpc

type Err string

const (
	OK             Err = "OK"
	ErrNoKey       Err = "ErrNoKey"
	ErrVersion     Err = "ErrVersion"
	ErrMaybe       Err = "ErrMaybe"
	ErrWrongLeader Err = "ErrWrongLeader"
)

type Tversion uint64

type PutArgs struct {
	Key     string
	Value   string
	Version Tversion
}

type PutReply struct{ Err Err }

type GetArgs struct{ Key string }

type GetReply struct {
	Value   string
	Version Tversion
	Err     Err
}
