package costs

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
)

const (
	nodesMin         = 3
	conversationsMin = teamSize + 1
	conversationsMax = 1000
	memoryLimit      = 11 << 30
)

// Bubble runs a function in virtual time. A process can do that only once.
type Bubble func(func(context.Context)) error

// Command runs "simulate costs". The program needs the GODEBUG setting x509usefallbackroots=1.
func Command(args []string, stdout, stderr io.Writer, bubble Bubble) error {
	flags := pflag.NewFlagSet("simulate costs", pflag.ContinueOnError)
	flags.SetOutput(stdout)
	sizes := flags.IntSlice("nodes", []int{8, 32, 128}, "the cluster sizes to measure")
	conversations := flags.Int("conversations", 8, "number of conversations of each user")
	control := flags.Bool("control", true, "compare the CPU time of the largest size with as many nodes in clusters of the next size, if that divides it")
	clusters := flags.Int("clusters", 1, "number of independent clusters of each size that share a process")
	asJSON := flags.Bool("json", false, "print JSON, which also has the peer requests by kind")
	verbose := flags.Bool("verbose", false, "print the warnings of the nodes")
	if err := flags.Parse(args); err != nil {
		return err
	}
	slices.Sort(*sizes)
	switch {
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q: see --help", flags.Arg(0))
	case len(*sizes) == 0 || slices.Min(*sizes) < nodesMin || slices.Max(*sizes) > shard.NodesMax:
		return fmt.Errorf("--nodes must be a list of numbers between %d and %d", nodesMin, shard.NodesMax)
	case *conversations < conversationsMin || *conversations > conversationsMax:
		return fmt.Errorf("--conversations must be between %d and %d", conversationsMin, conversationsMax)
	case *clusters < 1 || *clusters > shard.NodesMax/slices.Max(*sizes):
		return fmt.Errorf("--clusters must be between 1 and %d", shard.NodesMax/slices.Max(*sizes))
	}
	results := make([]Result, len(*sizes))
	for i, nodes := range *sizes {
		var err error
		j := job{nodes, *clusters, *conversations, *verbose, stderr}
		if len(*sizes) == 1 {
			results[i], err = j.runHere(bubble)
		} else {
			results[i], err = j.runInChild()
		}
		if err != nil {
			return fmt.Errorf("%d nodes: %w", nodes, err)
		}
	}
	if last := len(results) - 1; *control && last > 0 && (*sizes)[last]%(*sizes)[last-1] == 0 {
		large, small := &results[last], results[last-1].Nodes
		r, err := job{small, *clusters * large.Nodes / small, *conversations, *verbose, stderr}.runInChild()
		if err != nil {
			return fmt.Errorf("the control: %w", err)
		}
		large.ControlIdleCPU, large.ControlBusyCPU = r.IdleCPU, r.BusyCPU
	}
	if *asJSON {
		encoder := json.NewEncoder(stdout)
		encoder.SetIndent("", "  ")
		return encoder.Encode(results)
	}
	return printTable(stdout, results)
}

// job measures one cluster size.
type job struct {
	nodes, clusters, conversations int
	verbose                        bool
	stderr                         io.Writer
}

// runHere leaves the cluster behind, because stopping a large one takes long.
func (j job) runHere(bubble Bubble) (r Result, err error) {
	runtime.GOMAXPROCS(1) // more threads only contend for the simulated network
	debug.SetMemoryLimit(memoryLimit)
	var log io.Writer
	if j.verbose {
		log = j.stderr
	}
	if stuck := bubble(func(ctx context.Context) {
		all := make(worlds, j.clusters)
		for i := range all {
			all[i] = newWorld(j.nodes, j.conversations, log)
		}
		r, err = all.measure(ctx, func(step string) {
			fmt.Fprintf(j.stderr, "%d × %d nodes, %3.0f s simulated: %s\n", j.clusters, j.nodes, time.Since(sim.Epoch()).Seconds(), step)
		})
	}); stuck != nil {
		return Result{}, stuck
	}
	return r, err
}

// runInChild gives the cluster a heap and a bubble of its own.
func (j job) runInChild() (Result, error) {
	self, err := os.Executable()
	if err != nil {
		return Result{}, err
	}
	child := exec.Command(self, "costs", "--json", "--nodes", strconv.Itoa(j.nodes), "--conversations", strconv.Itoa(j.conversations),
		"--clusters", strconv.Itoa(j.clusters), "--verbose="+strconv.FormatBool(j.verbose))
	child.Stderr = j.stderr
	out, err := child.Output()
	var results [1]Result
	if err == nil {
		err = json.Unmarshal(out, &results)
	}
	return results[0], err
}
