//go:build race

package lab

import (
	"log"
	"os"
	"syscall"
)

// A data race should crash the process, so that it becomes a finding. The race detector reads that setting only from the
// environment, and only at startup, so the program executes itself again.
func init() {
	if os.Getenv("GORACE") != "" {
		return
	}
	program, err := os.Executable()
	if err == nil {
		os.Setenv("GORACE", "halt_on_error=1")
		err = syscall.Exec(program, os.Args, os.Environ())
	}
	log.Fatal(err)
}
