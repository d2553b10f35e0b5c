package lab

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"

	"6.5840/labrpc"
)

// A question is a request line, as `cluster/docs/systems/client-programs.md` describes.
type question struct {
	ID      int    `json:"id"`
	Client  int    `json:"client"`
	Address string `json:"address"`
	F       string `json:"f"`
	Key     string `json:"key"`
	Value   string `json:"value"`
	Version uint64 `json:"version"`
}

// GetState blocks for as long as the server holds its lock, but a status request always gets a response.
const statusWithin = time.Second

// Each client has a clerk of its own, which does one operation at a time. This loop never runs or waits for code of
// the lab, so the process responds to `status` and `close` even while every clerk is blocked.
func answerQuestions(makeClerk interface{}, addresses []string) {
	var writing sync.Mutex
	lines := json.NewEncoder(answers)
	tell := func(asked question, told answer) {
		writing.Lock()
		defer writing.Unlock()
		told.ID = asked.ID
		if err := lines.Encode(told); err != nil {
			os.Exit(0)
		}
	}
	sessions := map[int]*session{}
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 1<<24)
	for input.Scan() {
		var asked question
		if err := json.Unmarshal(input.Bytes(), &asked); err != nil {
			log.Fatalf("%q is not a valid request: %v", input.Text(), err)
		}
		switch asked.F {
		case "close":
			if own, isKnown := sessions[asked.Client]; isKnown {
				own.network.abandon()
				delete(sessions, asked.Client)
			}
			if asked.ID != 0 {
				tell(asked, answer{Type: "ok"})
			}
		case "status":
			go func() { tell(asked, askStatus(asked.Address)) }()
		default:
			own, isKnown := sessions[asked.Client]
			if !isKnown || !own.reserve() {
				// The client has stopped waiting for its previous operation, so it needs a new clerk.
				if isKnown {
					own.network.abandon()
				}
				own = newSession(makeClerk, addresses)
				sessions[asked.Client] = own
			}
			// The preflight check has one client at a time, and must not fail because a clerk is slow.
			isPatient := len(sessions) == 1 || len(addresses) == 1 || asked.Address != addresses[len(addresses)-1]
			go func() { tell(asked, own.do(asked, isPatient)) }()
		}
	}
}

func askStatus(address string) answer {
	end := labrpc.MakeEnd(address)
	defer end.Close()
	var status Status
	done := make(chan bool, 1)
	go func() { done <- end.Call("Whitewater.Status", 0, &status) }()
	select {
	case isAnswered := <-done:
		if isAnswered {
			return answer{Type: "ok", Value: map[string]interface{}{"leader": status.Leads, "term": status.Term}}
		}
	case <-time.After(statusWithin):
	}
	return answer{Type: "fail", Error: "the server did not report its status"}
}
