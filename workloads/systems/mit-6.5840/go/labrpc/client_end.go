package labrpc

import (
	"math/rand"
	"net"
	"sync"
	"time"
)

// A ClientEnd is one server, as another process sees it. Any number of goroutines may call it at once.
type ClientEnd struct {
	// IsLost, if set before the first call, decides for each request whether the network loses it. It may block.
	IsLost func() bool

	address  string
	mu       sync.Mutex
	idle     []net.Conn
	isClosed bool
}

// MakeEnd is for a server at HOST:PORT, which need not run yet.
func MakeEnd(address string) *ClientEnd {
	return &ClientEnd{address: address}
}

// Call is false when no answer came: the server may have done what it was asked for, or not, and may still do it.
// It returns as soon as the server has answered, however long that takes, or a second after it was last heard.
func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	request := encode(method, "request", args)
	if end.IsLost != nil && end.IsLost() {
		return false
	}
	connection, err := end.connect()
	if err != nil {
		// Without a pause, whoever calls again and again would do nothing else.
		time.Sleep(time.Duration(rand.Int63n(int64(100 * time.Millisecond))))
		return false
	}
	kind, body, err := ask(connection, method, request)
	if err != nil {
		connection.Close()
		// Where one connection is broken, the others most often are too.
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
