package conformance

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
)

// answerBytesMax is far more than the few hundred items of the suite's views need.
const answerBytesMax = 16 << 20

// object is a JSON object.
type object = map[string]any

// clientError is the code with which an adapter has answered.
type clientError string

func (e clientError) Error() string { return fmt.Sprintf("the client reports the error %q", string(e)) }

// adapter is one process of the program under test.
type adapter struct {
	cmd     *exec.Cmd
	input   io.Writer
	answers chan []byte // closed at the end of its output
}

// startAdapter runs a shell command in a process group of its own, and appends its standard error to a file.
func startAdapter(command string, env []string, logPath string) (*adapter, error) {
	log, err := os.OpenFile(logPath, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close() // the child has its own descriptor

	a := &adapter{cmd: exec.Command("sh", "-c", command), answers: make(chan []byte)}
	a.cmd.Env, a.cmd.Stderr, a.cmd.SysProcAttr = env, log, &syscall.SysProcAttr{Setpgid: true}
	if a.input, err = a.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := a.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := a.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		defer close(a.answers)
		lines := bufio.NewScanner(output)
		lines.Buffer(nil, answerBytesMax)
		for lines.Scan() {
			a.answers <- []byte(lines.Text())
		}
	}()
	return a, nil
}

// ask sends a command, and decodes the answer into `result` unless that is nil.
func (a *adapter) ask(ctx context.Context, command object, result any) error {
	// A failed write means that the adapter has exited, which the end of its output reports below.
	_ = json.NewEncoder(a.input).Encode(command)

	select {
	case <-ctx.Done():
		return errors.New("the adapter does not answer; it must write one line for each command, and flush its output")
	case line, running := <-a.answers:
		if !running {
			return errors.New("the adapter has exited")
		}
		return decodeAnswer(line, result)
	}
}

func decodeAnswer(line []byte, result any) error {
	var failure struct{ Error clientError }
	if err := json.Unmarshal(line, &failure); err != nil {
		return fmt.Errorf("the answer %.200q is not a JSON object; write logs to standard error: %w", line, err)
	}
	switch {
	case failure.Error != "":
		return failure.Error
	case result == nil:
		return nil
	}
	if err := json.Unmarshal(line, result); err != nil {
		return fmt.Errorf("a field of the answer %.200q has the wrong type: %w", line, err)
	}
	return nil
}

// kill ends the adapter and its children as a crash would.
func (a *adapter) kill() {
	_ = syscall.Kill(-a.cmd.Process.Pid, syscall.SIGKILL) // fails only if they have all exited
	_ = a.cmd.Wait()                                      // reports the signal, and closes the output
	for range a.answers {
		continue // until the reading goroutine has ended
	}
}
