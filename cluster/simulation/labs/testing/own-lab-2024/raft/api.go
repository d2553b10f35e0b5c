package raft

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
}
