// Package labrpc carries the calls of a lab between processes, over TCP.
//
// A connection carries one call at a time. While the server handles it, the server sends a heartbeat every 200 ms. After a
// second of silence, the caller treats the call as lost: the link is cut, or the process is paused or dead.
package labrpc

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"time"

	"6.5840/labgob"
	"6.5840/whitewater/prints"
)

const (
	beatEvery     = 200 * time.Millisecond
	silenceMax    = time.Second
	connectWithin = 300 * time.Millisecond
	frameMax      = 1 << 30
)

// The kinds of response frame.
const (
	beat = iota
	answered
	// The service is unknown, or not registered yet.
	unknown
)

func writeFrame(to io.Writer, kind byte, parts ...[]byte) error {
	frame := make([]byte, 5)
	for _, part := range parts {
		frame = append(frame, part...)
	}
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-5))
	frame[4] = kind
	prints.Discount(len(frame))
	_, err := to.Write(frame)
	return err
}

func readFrame(from io.Reader) (kind byte, body []byte, err error) {
	head := make([]byte, 5)
	if _, err := io.ReadFull(from, head); err != nil {
		return 0, nil, err
	}
	length := binary.BigEndian.Uint32(head)
	if length > frameMax {
		return 0, nil, fmt.Errorf("invalid frame length: %d bytes", length)
	}
	body = make([]byte, length)
	_, err = io.ReadFull(from, body)
	return head[4], body, err
}

// An encoding error is a bug in the lab, such as an unregistered type.
func encode(method string, what string, value interface{}) []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(value); err != nil {
		log.Fatalf("%s: cannot encode the %s: %v", method, what, err)
	}
	return buffer.Bytes()
}

func decode(method string, what string, bytesOf []byte, value interface{}) {
	if err := labgob.NewDecoder(bytes.NewReader(bytesOf)).Decode(value); err != nil {
		log.Fatalf("%s: cannot decode the %s: %v", method, what, err)
	}
}
