package lab

import (
	"fmt"
	"math/rand"
	"reflect"
	"sync"

	"6.5840/labrpc"
	"6.5840/tester1"
)

// A clerk of the lab. Clerks do not share connections.
type clerk struct{ methods reflect.Value }

// MakeClerk runs for one clerk at a time, because it may take an id from a counter that has no lock.
var (
	making     sync.Mutex
	clerksMade int
)

// Passes the servers in the order that the tester of the lab's edition uses.
func newClerk(makeClerk interface{}, network *clerkNetwork) clerk {
	making.Lock()
	defer making.Unlock()
	number := clerksMade
	clerksMade++
	names := make([]string, len(network.ends))
	byName := map[string]*labrpc.ClientEnd{}
	for at, end := range network.ends {
		names[at] = tester.ServerName(tester.GRP0, at)
		byName[names[at]] = end
	}
	return clerk{callByType(makeClerk, func(wanted reflect.Type) interface{} {
		switch wanted {
		case reflect.TypeOf(&tester.Clnt{}):
			return tester.MakeClnt(byName)
		case reflect.TypeOf(names):
			// Since 2025 position i is server i, so a clerk may follow a hint that names the leader by its index.
			network.steerTo(number % len(names))
			return names
		case reflect.TypeOf(names[0]):
			return names[0]
		case reflect.TypeOf(network.ends):
			// Until 2024 the tester shuffles the servers for each clerk.
			return shuffled(network.ends, number)
		case reflect.TypeOf(network.ends[0]):
			return network.ends[0]
		}
		return nil
	})}
}

func shuffled(ends []*labrpc.ClientEnd, seed int) []*labrpc.ClientEnd {
	others := make([]*labrpc.ClientEnd, len(ends))
	for at, from := range rand.New(rand.NewSource(int64(seed))).Perm(len(ends)) {
		others[at] = ends[from]
	}
	return others
}

// An answer is a response line of the client program protocol.
type answer struct {
	ID    int         `json:"id"`
	Type  string      `json:"type"`
	Value interface{} `json:"value,omitempty"`
	Error string      `json:"error,omitempty"`
}

type versioned struct {
	Value   *string `json:"value"`
	Version uint64  `json:"version"`
}

// Returns when the clerk does, which may be never.
func (ck clerk) do(asked question) answer {
	switch asked.F {
	case "get":
		return ck.get(asked.Key)
	case "put":
		return ck.write("Put", asked.Key, asked.Value, asked.Version)
	case "append":
		return ck.write("Append", asked.Key, asked.Value, asked.Version)
	}
	return answer{Type: "fail", Error: "no such operation"}
}

func (ck clerk) get(key string) answer {
	results := ck.call("Get", key)
	value := results[0].String()
	// Up to 2024, a clerk returns only the value.
	if len(results) == 1 {
		return answer{Type: "ok", Value: value}
	}
	switch word := results[2].String(); word {
	case "OK":
		return answer{Type: "ok", Value: versioned{&value, results[1].Uint()}}
	case "ErrNoKey":
		return answer{Type: "ok", Value: versioned{}}
	default:
		return strange("Get", word)
	}
}

func (ck clerk) write(method string, key string, value string, version uint64) answer {
	results := ck.call(method, key, value, version)
	if len(results) == 0 || method == "Append" {
		return answer{Type: "ok"}
	}
	switch word := results[0].String(); word {
	case "OK":
		return answer{Type: "ok"}
	case "ErrVersion", "ErrNoKey":
		return answer{Type: "fail", Error: word}
	case "ErrMaybe":
		return answer{Type: "info", Error: word}
	default:
		return strange(method, word)
	}
}

// The course defines no such result, so the outcome is unknown.
func strange(method string, word string) answer {
	return answer{Type: "info", Error: fmt.Sprintf("the clerk's %s returned %q", method, word)}
}

// Calls a method with as many of the values as it takes.
func (ck clerk) call(name string, values ...interface{}) []reflect.Value {
	method := ck.methods.MethodByName(name)
	arguments := make([]reflect.Value, method.Type().NumIn())
	for at := range arguments {
		arguments[at] = reflect.ValueOf(values[at]).Convert(method.Type().In(at))
	}
	return method.Call(arguments)
}
