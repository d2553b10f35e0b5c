// Package kvtest provides the parts of the course's key-value tests that labs use.
package kvtest

import (
	"math/rand"

	"6.5840/kvsrv1/rpc"
)

// IKVClerk is the interface of a clerk.
type IKVClerk interface {
	Get(key string) (string, rpc.Tversion, rpc.Err)
	Put(key string, value string, version rpc.Tversion) rpc.Err
}

// RandValue returns a random string of this many letters.
func RandValue(length int) string {
	letters := make([]byte, length)
	for at := range letters {
		letters[at] = byte('a' + rand.Intn(26))
	}
	return string(letters)
}
