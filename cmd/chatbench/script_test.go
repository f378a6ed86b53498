//go:build e2e

package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){
		"chatbench": func() {
			ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
			defer stop()
			a := &app{stdout: os.Stdout, stderr: os.Stderr, environ: os.Environ()}
			os.Exit(a.run(ctx, os.Args[1:]))
		},
	})
}

// The scripts say what the program does with its command line, and run it once
// for real against processes of the built node.
func TestScripts(t *testing.T) {
	binary := clustertest.Binary(t)
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Condition: func(name string) (bool, error) {
			if name != "slow" {
				return false, fmt.Errorf("unknown condition %q", name)
			}
			return os.Getenv("CHATNODE_SLOW") == "1", nil
		},
		Setup: func(env *testscript.Env) error {
			env.Setenv("CHATNODE", binary)
			env.Setenv("TMPDIR", os.TempDir()) // it has the locks by which tests that run at once keep off each other's ports
			return nil
		},
	})
}
