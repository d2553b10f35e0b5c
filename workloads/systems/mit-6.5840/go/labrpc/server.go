package labrpc

import (
	"log"
	"net"
	"reflect"
	"strings"
	"sync"
	"time"
)

// A Server handles calls to its registered services.
type Server struct {
	// Address is its HOST:PORT.
	Address  string
	mu       sync.Mutex
	services map[string]reflect.Value
}

// Listen serves this address until the process exits. Port 0 selects a free port.
func Listen(address string) (*Server, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	server := &Server{Address: listener.Addr().String(), services: map[string]reflect.Value{}}
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				log.Fatalf("cannot accept connections: %v", err)
			}
			go server.serve(connection)
		}
	}()
	return server, nil
}

// Add registers the methods of a service under the name of its type, such as "KVServer.Get".
func (server *Server) Add(service interface{}) {
	value := reflect.ValueOf(service)
	server.mu.Lock()
	defer server.mu.Unlock()
	server.services[reflect.Indirect(value).Type().Name()] = value
}

func (server *Server) serve(connection net.Conn) {
	defer connection.Close()
	for {
		length, body, err := readFrame(connection)
		if err != nil || int(length) > len(body) {
			return
		}
		method, args := string(body[:length]), body[length:]
		done := make(chan []byte, 1)
		go func() { done <- server.dispatch(method, args) }()
		if !answer(connection, done) {
			return
		}
	}
}

func answer(connection net.Conn, done <-chan []byte) bool {
	beats := time.NewTicker(beatEvery)
	defer beats.Stop()
	for {
		select {
		case reply := <-done:
			if reply == nil {
				return writeFrame(connection, unknown) == nil
			}
			return writeFrame(connection, answered, reply) == nil
		case <-beats.C:
			if writeFrame(connection, beat) != nil {
				return false
			}
		}
	}
}

// Nil when there is no such method.
func (server *Server) dispatch(name string, args []byte) []byte {
	dot := strings.LastIndex(name, ".")
	if dot < 0 {
		return nil
	}
	server.mu.Lock()
	service, isKnown := server.services[name[:dot]]
	server.mu.Unlock()
	if !isKnown {
		return nil
	}
	method := service.MethodByName(name[dot+1:])
	if !method.IsValid() || method.Type().NumIn() != 2 || method.Type().In(1).Kind() != reflect.Ptr {
		log.Fatalf("cannot call %s: it must be a method that takes a request and a pointer to a reply", name)
	}
	request := reflect.New(method.Type().In(0))
	decode(name, "request", args, request.Interface())
	reply := reflect.New(method.Type().In(1).Elem())
	method.Call([]reflect.Value{request.Elem(), reply})
	return encode(name, "reply", reply.Interface())
}
