package raft

import "6.5840/tester1"

// Persister is part of this package in the labs up to 2024.
type Persister = tester.Persister

// MakePersister returns an in-memory persister.
func MakePersister() *Persister {
	return tester.MakePersister()
}
