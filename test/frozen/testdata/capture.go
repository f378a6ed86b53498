package fsm

import (
	"fmt"
	"os"
	"sync"
)

// The beginning of a long log is enough, and keeps the recording small.
const (
	captureBatchesMax = 700
	captureBytesMax   = 256 << 10
)

type capturedLog struct{ number, batches, bytes int }

var (
	captureMu sync.Mutex
	captured  = map[any]*capturedLog{}
)

// capture appends a batch to the file of the state machine that applies it. record.sh adds this file to a release's package fsm.
func capture(machine any, batch []byte) {
	captureMu.Lock()
	defer captureMu.Unlock()
	log := captured[machine]
	if log == nil {
		log = &capturedLog{number: len(captured)}
		captured[machine] = log
	}
	log.batches, log.bytes = log.batches+1, log.bytes+len(batch)
	if log.batches > captureBatchesMax || log.bytes > captureBytesMax {
		return
	}
	f, err := os.OpenFile(fmt.Sprintf("%s/%d-%d.hex", os.Getenv("CAPTURED"), os.Getpid(), log.number), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	if _, err := fmt.Fprintf(f, "%x\n", batch); err != nil {
		panic(err)
	}
}
