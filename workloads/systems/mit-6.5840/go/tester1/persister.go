package tester

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"sync"

	"6.5840/whitewater/prints"
)

// A Persister stores a server's state and snapshot across restarts, and updates both atomically.
//
// The file `state` starts with the number of its snapshot, and is replaced by a rename. A killed process therefore leaves
// either the old pair or the new one. There is no fsync, because the page cache survives a kill.
type Persister struct {
	mu       sync.Mutex
	folder   string
	number   uint64
	state    []byte
	snapshot []byte
}

// MakePersister returns an in-memory persister.
func MakePersister() *Persister {
	return &Persister{}
}

// Open loads what an earlier process saved in the folder, and saves there from now on.
func (ps *Persister) Open(folder string) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	ps.folder = folder
	kept, err := os.ReadFile(filepath.Join(folder, "state"))
	if os.IsNotExist(err) {
		return nil
	}
	if err != nil {
		return err
	}
	ps.number, ps.state = binary.BigEndian.Uint64(kept), kept[8:]
	if ps.number == 0 {
		return nil
	}
	ps.snapshot, err = os.ReadFile(ps.snapshotFile(ps.number))
	return err
}

// Save replaces the state and the snapshot.
func (ps *Persister) Save(state []byte, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	before := ps.number
	if !bytes.Equal(snapshot, ps.snapshot) {
		ps.number++
		ps.snapshot = append([]byte{}, snapshot...)
		ps.write(ps.snapshotFile(ps.number), ps.snapshot)
	}
	ps.state = append([]byte{}, state...)
	number := make([]byte, 8)
	binary.BigEndian.PutUint64(number, ps.number)
	ps.write(filepath.Join(ps.folder, "state"), number, state)
	if ps.folder != "" && before != ps.number {
		os.Remove(ps.snapshotFile(before))
	}
}

func (ps *Persister) snapshotFile(number uint64) string {
	return filepath.Join(ps.folder, fmt.Sprintf("snapshot-%d", number))
}

func (ps *Persister) write(file string, parts ...[]byte) {
	if ps.folder == "" {
		return
	}
	next := file + ".next"
	whole := bytes.Join(parts, nil)
	prints.Discount(len(whole))
	err := os.WriteFile(next, whole, 0o600)
	if err == nil {
		err = os.Rename(next, file)
	}
	if err != nil {
		log.Fatalf("whitewater cannot save this server's state: %v", err)
	}
}

// SaveRaftState replaces only the state, as in the labs up to 2022.
func (ps *Persister) SaveRaftState(state []byte) {
	ps.Save(state, ps.ReadSnapshot())
}

// SaveStateAndSnapshot is the name of Save in the labs up to 2022.
func (ps *Persister) SaveStateAndSnapshot(state []byte, snapshot []byte) {
	ps.Save(state, snapshot)
}

// ReadRaftState is empty, and never nil, when nothing was saved.
func (ps *Persister) ReadRaftState() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return append([]byte{}, ps.state...)
}

// ReadSnapshot is empty, and never nil, when nothing was saved.
func (ps *Persister) ReadSnapshot() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return append([]byte{}, ps.snapshot...)
}

// RaftStateSize is in bytes.
func (ps *Persister) RaftStateSize() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return len(ps.state)
}

// SnapshotSize is in bytes.
func (ps *Persister) SnapshotSize() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return len(ps.snapshot)
}
