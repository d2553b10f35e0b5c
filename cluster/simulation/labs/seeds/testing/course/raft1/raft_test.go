package raft

import (
	"math/rand"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"
)

func TestSleeps(t *testing.T) { time.Sleep(100 * time.Second) }

func TestFlaky(t *testing.T) {
	if draw := rand.Int(); draw%3 == 0 {
		os.WriteFile("/tmp/picture.html", []byte(os.Getenv("TITLE")), 0o644)
		t.Fatal("drew", draw, "at", time.Now())
	}
}

func TestDeadlock(t *testing.T) { select {} }

func TestSkipped(t *testing.T) { t.Skip() }

func TestSocket(t *testing.T) { net.Listen("unix", "socket") }

func TestChild(t *testing.T) { t.Fatal(exec.Command("server").Run()) }

func TestLoop(t *testing.T) {
	for {
	}
}
