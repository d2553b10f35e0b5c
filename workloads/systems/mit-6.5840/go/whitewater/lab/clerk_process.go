package lab

import (
	"fmt"
	"log"
	"os"
	"path/filepath"
	"sync"
	"time"

	"6.5840/labrpc"
)

// The course's tester runs all clerks in one process, so a correct clerk may take its id from a package-level counter.
// A second process would repeat those ids, and the servers would return cached replies. To prevent that, the servers
// remember the first clerk process, and the clerks of a later one never send a request.

// The error of every operation in a later process. `cluster/simulation/labs/clerk-process.ts` looks for it.
const errClerksRestarted = "ErrClerksRestarted"

// WhitewaterClerks is the service that remembers the first clerk process. It uses a file, because servers are killed.
type WhitewaterClerks struct {
	mu     sync.Mutex
	folder string
}

// Register reports whether no other clerk process has registered with this server.
func (service *WhitewaterClerks) Register(process string, isFirst *bool) {
	service.mu.Lock()
	defer service.mu.Unlock()
	file := filepath.Join(service.folder, "clerk-process")
	first, _ := os.ReadFile(file)
	if len(first) == 0 {
		first = []byte(process)
		if err := os.WriteFile(file, first, 0o600); err != nil {
			log.Fatalf("whitewater cannot record the clerk process: %v", err)
		}
	}
	*isFirst = string(first) == process
}

var (
	registering    sync.Once
	isFirstProcess bool
)

// Blocks until every server has accepted this process, or one has rejected it. The first process registers before any
// fault, so a later one is rejected by whichever server it can reach.
func registerProcess(addresses []string) bool {
	registering.Do(func() {
		process := fmt.Sprint(os.Getpid(), time.Now().UnixNano())
		replies := make(chan bool, len(addresses))
		for _, end := range endsOf(addresses) {
			go func(end *labrpc.ClientEnd) {
				defer end.Close()
				var isFirst bool
				for !end.Call("WhitewaterClerks.Register", process, &isFirst) {
					time.Sleep(10 * time.Millisecond)
				}
				replies <- isFirst
			}(end)
		}
		for range addresses {
			if !<-replies {
				return
			}
		}
		isFirstProcess = true
	})
	return isFirstProcess
}
