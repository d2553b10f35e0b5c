package lab

import (
	"encoding/json"
	"log"
	"time"

	"6.5840/labrpc"
	"6.5840/tester1"
)

const triedFor = 15 * time.Second

// How far a lab got: it had no leader, or an operation did not return, or it returned this result.
type progress struct {
	Stage string `json:"stage"`
	Said  string `json:"said,omitempty"`
}

// Prints how far the lab gets without faults. Nothing is written to disk.
func try(startServer interface{}, makeClerk interface{}, count int) {
	servers := make([]*labrpc.Server, count)
	addresses := make([]string, count)
	for at := range servers {
		server, err := labrpc.Listen("127.0.0.1:0")
		if err != nil {
			log.Fatal(err)
		}
		servers[at], addresses[at] = server, server.Address
	}
	for at, server := range servers {
		start(startServer, server, at, endsOf(addresses), tester.MakePersister())
	}
	reached := comeFar(makeClerk, addresses)
	json.NewEncoder(answers).Encode(reached)
}

func comeFar(makeClerk interface{}, addresses []string) progress {
	until := time.Now().Add(triedFor)
	for len(addresses) > 1 && !hasLeader(addresses) {
		if time.Now().After(until) {
			return progress{Stage: "leader"}
		}
		time.Sleep(50 * time.Millisecond)
	}
	clerk := newClerk(makeClerk, newClerkNetwork(addresses))
	for _, asked := range []question{{F: "put", Key: "k", Value: "v"}, {F: "get", Key: "k"}} {
		done := make(chan answer, 1)
		go func(asked question) { done <- clerk.do(asked) }(asked)
		select {
		case told := <-done:
			if told.Type != "ok" && told.Error != "ErrMaybe" {
				return progress{Stage: asked.F, Said: told.Error}
			}
			if read, _ := json.Marshal(told.Value); asked.F == "get" && !isWhatWasPut(read) {
				return progress{Stage: asked.F, Said: "the clerk's Get returned " + string(read)}
			}
		case <-time.After(triedFor):
			return progress{Stage: asked.F, Said: "it did not return"}
		}
	}
	return progress{Stage: "done"}
}

func isWhatWasPut(read []byte) bool {
	return string(read) == `"v"` || string(read) == `{"value":"v","version":1}`
}

func hasLeader(addresses []string) bool {
	for _, address := range addresses {
		status, isTold := askStatus(address).Value.(map[string]interface{})
		if isTold && status["leader"] == true {
			return true
		}
	}
	return false
}
