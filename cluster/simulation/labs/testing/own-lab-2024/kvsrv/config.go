package kvsrv

// Parts of the course's tests lie here: this must never be compiled.
var _ = hidden
