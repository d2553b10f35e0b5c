package kvsrv

type Request struct {
	Client int64
	Number int
	Kind   string
	Key    string
	Value  string
}

type Reply struct{ Value string }
