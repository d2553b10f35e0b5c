// Runs one probe for each line of input. It imports little, so that it builds quickly.
package main

import (
	"bufio"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

var probes = map[string]func(){
	"sleep": func() {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, os.Interrupt)
		start := time.Now()
		time.Sleep(30 * time.Second)
		signal.Stop(signals)
		println("slept", time.Since(start).Milliseconds(), "in", start.Year())
	},
	"identity": func() { println(os.Getpid(), time.Now().UnixNano()) },
	"count":    count,
	"files":    files,
	"socket":   func() { syscall.Socket(0, 0, 0) },
	"child":    func() { os.StartProcess("child", nil, &os.ProcAttr{}) },
	"stub":     func() { _, err := os.Executable(); panic(err) },
	"outside":  func() { os.ReadFile("/home/config") },
	"home":     func() { os.Create(os.Getenv("HOME") + "/logs/node") },
	"spin":     spin,
	"work":     work,
	"link":     func() { os.Symlink("a", "b") },
	"modes":    modes,
	"drain":    drain,
	"zone":     func() { time.LoadLocation("Asia/Tokyo") },
	"memory":   func() { println(make([]byte, 4095<<20)) },
	"trap":     func() { println(*(*byte)(unsafe.Add(nil, 1<<30))) },
	"panic":    func() { panic("on purpose") },
	"deadline": func() {
		for start := time.Now(); time.Since(start) < 10*time.Millisecond; {
		}
	},
	"resend": func() {
		for start := time.Now(); time.Since(start) < 10*time.Millisecond; {
			os.Stdout.WriteString("{}\n")
		}
	},
	"countdown": func() {
		os.Stdout.WriteString("\n")
		for i := 0; i < 1000000; i++ {
		}
		os.Stdout.WriteString("\n")
	},
	"give-up": func() {
		var isLate atomic.Bool
		time.AfterFunc(10*time.Millisecond, func() { isLate.Store(true) })
		for !isLate.Load() {
		}
		os.Exit(1)
	},
	"tally": func() {
		var rounds atomic.Int32
		for rounds.Add(1) < 3000 {
			for i := 0; i < 997; i++ {
			}
		}
	},
	"burst": func() {
		for start := time.Now(); time.Since(start) < 10*time.Millisecond; {
			os.Stdout.WriteString(time.Since(start).String() + "\n")
		}
	},
	"poll": func() {
		var never chan int
		for {
			select {
			case <-never:
			case never <- 1:
			default:
			}
		}
	},
	"loop": func() {
		for {
		}
	},
}

// Loses an update if a goroutine is preempted between its two critical sections.
func count() {
	var mu sync.Mutex
	var group sync.WaitGroup
	total := 0
	for i := 0; i < 1000; i++ {
		group.Add(1)
		go func() {
			defer group.Done()
			mu.Lock()
			seen := total
			mu.Unlock()
			mu.Lock()
			total = seen + 1
			mu.Unlock()
		}()
	}
	group.Wait()
	println(total)
}

// Waits in each kind of loop for a goroutine that sleeps, and collects garbage while the loop is suspended.
func spin() {
	var flag, lock atomic.Bool
	var pointer atomic.Pointer[int]
	var value atomic.Value
	var count atomic.Int32
	var mu sync.Mutex
	value.Store(false)
	mu.Lock()
	wait := func(release func(), isReleased func() bool) {
		time.AfterFunc(time.Millisecond, func() { runtime.GC(); release() })
		for !isReleased() {
		}
	}
	wait(func() { flag.Store(true) }, flag.Load)
	wait(func() { lock.Store(true) }, func() bool { return lock.CompareAndSwap(true, false) })
	wait(func() { pointer.Store(new(int)) }, func() bool { return pointer.Load() != nil })
	wait(func() { value.Store(true) }, func() bool { return value.Load().(bool) })
	wait(func() { count.Store(1) }, func() bool { return count.Add(0) == 1 })
	wait(mu.Unlock, mu.TryLock)
	println("released")
}

func work() {
	start, sum := time.Now(), 0
	for i := 0; i < 3_400_000; i++ {
		sum += i
	}
	println(sum, "in", time.Since(start).Milliseconds(), "ms")
	os.Stdout.WriteString(strconv.FormatInt(time.Now().UnixMilli(), 10) + "\n")
}

func files() {
	_, err := os.Stat("a/b/log")
	os.MkdirAll("a/b", 0o755)
	log, _ := os.OpenFile("a/b/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	log.WriteString("x")
	log.Sync()
	file, _ := os.CreateTemp("", "next")
	file.WriteString("0123456")
	file.WriteAt([]byte("-"), 1)
	file.Seek(-4, 1)
	file.WriteString("+")
	file.Truncate(5)
	os.Rename(file.Name(), "a/state")
	os.MkdirAll("a/old/older", 0o755)
	os.RemoveAll("a/old")
	entries, _ := os.ReadDir("a")
	logged, _ := os.ReadFile("/data/a/b/log")
	state, _ := os.ReadFile("a/state")
	println(os.IsNotExist(err), string(logged), string(state), len(entries), entries[1].Name())
}

func modes() {
	reader, _ := os.OpenFile("log", os.O_CREATE|os.O_APPEND, 0o644)
	_, writeErr := reader.WriteString("x")
	os.WriteFile("log", []byte("x"), 0o644)
	writer, _ := os.OpenFile("log", os.O_WRONLY, 0)
	_, readErr := writer.Read(make([]byte, 1))
	_, nullErr := os.Stat(os.DevNull)
	println(writeErr != nil, readErr != nil, nullErr == nil)
}

// Removes files while it lists them. Their names do not fit into one buffer.
func drain() {
	for i := 0; i < 400; i++ {
		os.WriteFile(strconv.Itoa(i), nil, 0o644)
	}
	folder, _ := os.Open(".")
	for names, err := folder.Readdirnames(1); err == nil; names, err = folder.Readdirnames(1) {
		os.Remove(names[0])
	}
	left, _ := os.ReadDir(".")
	println(len(left))
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if probe := probes[lines.Text()]; probe != nil {
			go probe()
		} else {
			os.Stdout.WriteString(lines.Text() + "\n")
		}
	}
}
