// Package prints detects a lab that spends most of its time printing.
//
// Output is unbuffered, so that the last line before a crash is saved. The kernel therefore counts the bytes.
package prints

import (
	"fmt"
	"io"
	"log"
	"os"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	megabytesMax = 50
	within       = 10 * time.Second
)

var discounted int64

// Stays open, because a panic is written there.
var stderr = os.Stderr

// Discount excludes bytes that are about to be written but are not debug output: RPCs and persisted state.
func Discount(bytes int) {
	atomic.AddInt64(&discounted, int64(bytes))
}

// Discounted is a writer of such bytes.
type Discounted struct{ io.Writer }

func (to Discounted) Write(bytes []byte) (int, error) {
	Discount(len(bytes))
	return to.Writer.Write(bytes)
}

// Watch redirects the lab's output to standard error. Above the limit, it prints a warning and discards the rest.
func Watch() {
	descriptor, err := syscall.Dup(int(stderr.Fd()))
	if err != nil {
		log.Fatal(err)
	}
	out := os.NewFile(uintptr(descriptor), "prints")
	os.Stdout, os.Stderr = out, out
	log.SetOutput(out)
	go func() {
		since, before := time.Now(), printed()
		for printed()-before <= megabytesMax*1e6 {
			if time.Since(since) > within {
				since, before = time.Now(), printed()
			}
			time.Sleep(100 * time.Millisecond)
		}
		out.Close()
		fmt.Fprintf(stderr, "\nwhitewater: printed more than %d MB within %.0f s; further output is not saved\n", megabytesMax, within.Seconds())
	}()
}

// Stays constant if the kernel does not report it, as on systems other than Linux.
func printed() int64 {
	var read, written int64
	figures, _ := os.ReadFile("/proc/self/io")
	fmt.Sscanf(string(figures), "rchar: %d\nwchar: %d", &read, &written)
	return written - atomic.LoadInt64(&discounted)
}
