// A node for Maelstrom's broadcast workload. It floods each value to its neighbours, which acknowledge it.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	var neighbours, values []any
	seen := map[any]bool{}
	out := json.NewEncoder(os.Stdout)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		log.Print(lines.Text())
		var in message
		if err := json.Unmarshal(lines.Bytes(), &in); err != nil {
			log.Fatal(err)
		}
		kind, value := in.Body["type"].(string), in.Body["message"]
		response := map[string]any{"type": kind + "_ok", "in_reply_to": in.Body["msg_id"]}
		switch {
		case kind == "broadcast_ok":
			continue
		case kind == "topology":
			neighbours = in.Body["topology"].(map[string]any)[in.Dest].([]any)
		case kind == "read":
			response["messages"] = values
		case kind == "broadcast" && !seen[value]:
			seen[value] = true
			values = append(values, value)
			for _, neighbour := range neighbours {
				out.Encode(message{in.Dest, neighbour.(string), in.Body})
			}
		}
		out.Encode(message{in.Dest, in.Src, response})
	}
}
