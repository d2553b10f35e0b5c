// Package prints notices a lab that prints so much that it does little else.
//
// What it prints goes out unbuffered, so that the last line before a crash is there. So the kernel does the counting.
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

// Stays open: a panic is written there.
var stderr = os.Stderr

// Discount tells of bytes that are about to be written and are no print: a call, or what is persisted.
func Discount(bytes int) {
	atomic.AddInt64(&discounted, int64(bytes))
}

// Discounted is a writer of such bytes.
type Discounted struct{ io.Writer }

func (to Discounted) Write(bytes []byte) (int, error) {
	Discount(len(bytes))
	return to.Writer.Write(bytes)
}

// Watch sends all that the lab prints to standard error. When that is too much, it says so and lets no more through.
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

// Never grows where the kernel does not tell it, as outside of Linux.
func printed() int64 {
	var read, written int64
	figures, _ := os.ReadFile("/proc/self/io")
	fmt.Sscanf(string(figures), "rchar: %d\nwchar: %d", &read, &written)
	return written - atomic.LoadInt64(&discounted)
}
