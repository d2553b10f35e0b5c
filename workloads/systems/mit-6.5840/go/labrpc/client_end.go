package labrpc

import (
	"math/rand"
	"net"
	"sync"
	"time"
)

// A ClientEnd is a connection to one server. It is safe for concurrent use.
type ClientEnd struct {
	// IsLost, if set before the first call, decides for each request whether the network loses it. It may block.
	IsLost func() bool

	address  string
	mu       sync.Mutex
	idle     []net.Conn
	isClosed bool
}

// MakeEnd returns an end for the server at HOST:PORT, which need not be running yet.
func MakeEnd(address string) *ClientEnd {
	return &ClientEnd{address: address}
}

// Call returns false if there was no response. The request may have been executed, and may still be.
// It returns when the server responds, however long that takes, or a second after the server's last heartbeat.
func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	request := encode(method, "request", args)
	if end.IsLost != nil && end.IsLost() {
		return false
	}
	connection, err := end.connect()
	if err != nil {
		// Without a pause, a caller that retries would spin.
		time.Sleep(time.Duration(rand.Int63n(int64(100 * time.Millisecond))))
		return false
	}
	kind, body, err := ask(connection, method, request)
	if err != nil {
		connection.Close()
		// If one connection is broken, the others usually are too.
		end.closeIdle()
		return false
	}
	end.release(connection)
	if kind != answered {
		// The server is about to start.
		time.Sleep(10 * time.Millisecond)
		return false
	}
	decode(method, "reply", body, reply)
	return true
}

func (end *ClientEnd) connect() (net.Conn, error) {
	end.mu.Lock()
	last := len(end.idle) - 1
	if last >= 0 {
		defer end.mu.Unlock()
		connection := end.idle[last]
		end.idle = end.idle[:last]
		return connection, nil
	}
	end.mu.Unlock()
	return net.DialTimeout("tcp", end.address, connectWithin)
}

func (end *ClientEnd) release(connection net.Conn) {
	end.mu.Lock()
	defer end.mu.Unlock()
	if end.isClosed {
		connection.Close()
	} else {
		end.idle = append(end.idle, connection)
	}
}

// Close stops keeping connections open between calls. Calls still work.
func (end *ClientEnd) Close() {
	end.mu.Lock()
	end.isClosed = true
	end.mu.Unlock()
	end.closeIdle()
}

func (end *ClientEnd) closeIdle() {
	end.mu.Lock()
	defer end.mu.Unlock()
	for _, connection := range end.idle {
		connection.Close()
	}
	end.idle = nil
}

// The first byte of a request is the length of the method's name, which comes next.
func ask(connection net.Conn, method string, request []byte) (kind byte, body []byte, err error) {
	connection.SetWriteDeadline(time.Now().Add(silenceMax))
	if err := writeFrame(connection, byte(len(method)), []byte(method), request); err != nil {
		return 0, nil, err
	}
	for {
		connection.SetReadDeadline(time.Now().Add(silenceMax))
		kind, body, err := readFrame(connection)
		if err != nil || kind != beat {
			return kind, body, err
		}
	}
}
