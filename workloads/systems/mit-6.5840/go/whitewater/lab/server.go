package lab

import (
	"log"
	"reflect"
	"unsafe"

	"6.5840/labrpc"
	"6.5840/tester1"
)

// Starts a server of the lab, and registers the services that it returns.
func start(
	startServer interface{},
	server *labrpc.Server,
	me int,
	ends []*labrpc.ClientEnd,
	persister *tester.Persister,
) {
	numbers := []int{me, tester.MaxRaftState}
	given := callByType(startServer, func(wanted reflect.Type) interface{} {
		switch wanted {
		case reflect.TypeOf(ends):
			return ends
		case reflect.TypeOf(persister):
			return persister
		case reflect.TypeOf(tester.GRP0):
			return tester.GRP0
		case reflect.TypeOf(&tester.TesterClnt{}):
			return &tester.TesterClnt{}
		case reflect.TypeOf(me):
			number := numbers[0]
			numbers = numbers[1:]
			return number
		}
		return nil
	})
	services := []interface{}{given.Interface()}
	if given.Kind() == reflect.Slice {
		services = nil
		for at := 0; at < given.Len(); at++ {
			services = append(services, given.Index(at).Interface())
		}
	}
	var raft raftPeer
	for _, service := range services {
		if peer, isRaft := service.(raftPeer); isRaft {
			raft = peer
		} else if peer := raftWithin(service); peer != nil && raft == nil {
			raft = peer
		}
	}
	for _, service := range services {
		server.Add(service)
	}
	if raft != nil {
		server.Add(raft)
		server.Add(&Whitewater{raft})
	}
}

// Calls a function with the arguments that `give` supplies for its parameter types.
func callByType(function interface{}, give func(wanted reflect.Type) interface{}) reflect.Value {
	value := reflect.ValueOf(function)
	var arguments []reflect.Value
	for at := 0; at < value.Type().NumIn(); at++ {
		wanted := value.Type().In(at)
		argument := give(wanted)
		if argument == nil {
			log.Fatalf("%v: whitewater cannot supply an argument of type %v", value.Type(), wanted)
		}
		arguments = append(arguments, reflect.ValueOf(argument))
	}
	return value.Call(arguments)[0]
}

type raftPeer interface {
	GetState() (term int, isLeader bool)
}

// Up to 2024, a server's Raft instance is available only in an unexported field.
func raftWithin(service interface{}) raftPeer {
	server := reflect.Indirect(reflect.ValueOf(service))
	if server.Kind() != reflect.Struct || !server.CanAddr() {
		return nil
	}
	for at := 0; at < server.NumField(); at++ {
		field := server.Field(at)
		if field.Kind() != reflect.Ptr || field.IsNil() {
			continue
		}
		value := reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
		if peer, isRaft := value.Interface().(raftPeer); isRaft {
			return peer
		}
	}
	return nil
}

// Whitewater is the service that reports whether a server is the leader.
type Whitewater struct{ raft raftPeer }

// Status is a server's report on itself.
type Status struct {
	Leads bool
	Term  int
}

// Status returns immediately, unless the lab's GetState blocks.
func (service *Whitewater) Status(_ int, status *Status) {
	status.Term, status.Leads = service.raft.GetState()
}
