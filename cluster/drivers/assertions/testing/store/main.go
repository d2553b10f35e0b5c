// A register store and its client program, instrumented with the Antithesis SDK for Go.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	if os.Args[1] == "client" {
		client()
		return
	}
	serve(os.Args[1], os.Args[2])
}

func serve(address, folder string) {
	stored, _ := os.ReadDir(folder)
	isRestart := len(stored) > 0
	hasBug := os.Getenv("BUG") != ""
	if isRestart && hasBug {
		// What earlier versions of the SDK do at every start.
		os.Truncate(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), 0)
	}
	assert.Sometimes(isRestart, "a node recovers its data", nil)
	var lock sync.Mutex
	writes := 0
	log.Fatal(http.ListenAndServe(address, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		lock.Lock()
		defer lock.Unlock()
		file := filepath.Join(folder, filepath.Base(r.URL.Path))
		if len(body) == 0 {
			value, _ := os.ReadFile(file)
			w.Write(value)
			return
		}
		writes++
		assert.Always(!hasBug || isRestart || writes != 20, "the index grows, one by one", map[string]any{"index": writes})
		assert.Sometimes(len(body) > 1000, "a value is large", nil)
		if os.WriteFile(file+".next", body, 0o644) != nil || os.Rename(file+".next", file) != nil {
			assert.Unreachable("a write fails", nil)
			w.WriteHeader(500)
		}
	})))
}

func client() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var call struct {
			ID            int
			F, Key, Value string
		}
		json.Unmarshal(lines.Bytes(), &call)
		result := map[string]any{"id": call.ID, "type": "info"}
		url := "http://" + os.Getenv("ADDRESS") + "/key-" + call.Key
		if response, err := http.Post(url, "text/plain", strings.NewReader(call.Value)); err == nil {
			body, err := io.ReadAll(response.Body)
			if err == nil && response.StatusCode == 200 {
				assert.Reachable("a client gets a response", nil)
				result["type"] = "ok"
				if call.F == "read" {
					result["value"] = nil
					if len(body) > 0 {
						result["value"] = string(body)
					}
				}
			}
		}
		line, _ := json.Marshal(result)
		fmt.Println(string(line))
	}
}
