// Package lab runs a lab's server or its clerks as a process. It supports all editions of the course, because it calls
// the lab's functions by reflection on their parameter types.
package lab

import (
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"6.5840/labrpc"
	"6.5840/tester1"
	"6.5840/whitewater/prints"
)

// The destination of responses.
var answers = prints.Discounted{Writer: os.Stdout}

const usage = `serve INDEX ADDRESSES FOLDER   run one server; INDEX starts at 1, and ADDRESSES is comma-separated
clerks                         run the clerks, with requests on standard input and ADDRESSES in the environment
try COUNT                      run all servers and one clerk in this process, to check that they work`

// Main runs the command in os.Args. MAXRAFTSTATE is the size in bytes at which a server takes a snapshot.
func Main(startServer interface{}, makeClerk interface{}) {
	// Timestamps let the report place log lines among the operations.
	log.SetFlags(log.LstdFlags | log.Lmicroseconds)
	// The lab's output must not mix with the responses.
	prints.Watch()
	if size, err := strconv.Atoi(os.Getenv("MAXRAFTSTATE")); err == nil {
		tester.MaxRaftState = size
	}
	switch arguments := os.Args[1:]; {
	case len(arguments) == 4 && arguments[0] == "serve":
		index, _ := strconv.Atoi(arguments[1])
		serveAlone(startServer, index-1, strings.Split(arguments[2], ","), arguments[3])
	case len(arguments) == 1 && arguments[0] == "clerks":
		answerQuestions(makeClerk, strings.Split(os.Getenv("ADDRESSES"), ","))
	case len(arguments) == 2 && arguments[0] == "try":
		count, _ := strconv.Atoi(arguments[1])
		try(startServer, makeClerk, count)
	default:
		log.Fatalf("usage of %s:\n%s", filepath.Base(os.Args[0]), usage)
	}
}

func serveAlone(startServer interface{}, me int, addresses []string, folder string) {
	if me < 0 || me >= len(addresses) {
		log.Fatalf("server %d is out of range: the cluster has %d servers", me+1, len(addresses))
	}
	persister := tester.MakePersister()
	if err := persister.Open(folder); err != nil {
		log.Fatal(err)
	}
	server, err := labrpc.Listen(addresses[me])
	if err != nil {
		log.Fatal(err)
	}
	start(startServer, server, me, endsOf(addresses), persister)
	server.Add(&WhitewaterClerks{folder: folder})
	select {}
}

func endsOf(addresses []string) []*labrpc.ClientEnd {
	ends := make([]*labrpc.ClientEnd, len(addresses))
	for at, address := range addresses {
		ends[at] = labrpc.MakeEnd(address)
	}
	return ends
}
