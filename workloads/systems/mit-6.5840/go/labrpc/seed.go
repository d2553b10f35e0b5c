package labrpc

import (
	secure "crypto/rand"
	"encoding/binary"
	"log"
	"math/rand"
)

// Before Go 1.20, every process generates the same random numbers, so servers would reuse request ids and time out together.
// The course's tester avoids that by using one process. This package is initialized before any code of the lab.
func init() {
	var seed int64
	if err := binary.Read(secure.Reader, binary.LittleEndian, &seed); err != nil {
		log.Fatal(err)
	}
	rand.Seed(seed)
}
