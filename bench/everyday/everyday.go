package everyday

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Name is the workload's name in results.
const Name = "everyday"

// Workload measures a series of message rates, and stops after the first that does not fit.
type Workload struct {
	Users            int
	Rates            []float64     // messages per second of all users together
	Limit            time.Duration // a rate fits if the p99 delivery time is below this limit, and there are no errors
	Warmup, Duration time.Duration // of each rate

	// Subscribe makes the clients of chatnode subscribe to all their conversations and receipts, as those of ejabberd do. Otherwise they follow
	// the conversation list, as the web client does.
	Subscribe bool
}

// Default doubles the rate of users who each send a message every 30 seconds.
func Default() Workload {
	return Workload{
		Users: 2000, Rates: []float64{67, 125, 250, 500, 1000, 2000, 4000, 8000}, Limit: 250 * time.Millisecond,
		Warmup: 5 * time.Second, Duration: time.Minute,
	}
}

// Validate reports every fault at once.
func (w Workload) Validate() error {
	const usersMax, rateMax = 100_000, 1e6
	var errs valid.Errors
	errs.Within("users", w.Users, 2*groupSize, usersMax)
	if w.Users%(2*groupSize) != 0 {
		errs.Addf("users: %d must be a multiple of %d", w.Users, 2*groupSize)
	}
	outOfRange := func(rate float64) bool { return !(rate >= 1 && rate <= rateMax) }
	if len(w.Rates) == 0 || !slices.IsSorted(w.Rates) || slices.ContainsFunc(w.Rates, outOfRange) {
		errs.Addf("rates must be in ascending order, and between 1 and %.0f", rateMax)
	}
	if w.Limit <= 0 || w.Duration <= 0 || w.Warmup < 0 {
		errs.Addf("limit and duration must be positive, and warmup must not be negative")
	}
	return errs.Err()
}

// system is a running cluster of one product.
type system interface {
	// connect opens the connection of a user, and signs in.
	connect(ctx context.Context, u *user) (connection, error)
	// usage returns what the servers have used so far, or an error if one of them has ended.
	usage() (launch.Usage, error)
	newResult(ctx context.Context, label string, config map[string]any) bench.Result
}

// connection is a user's client. It reports what it receives to the user. Only the methods that have a context wait for a response, and
// only one of those may run at a time.
type connection interface {
	create(ctx context.Context, c *conversation) error // for the first member
	follow(ctx context.Context) error                  // makes the server deliver the messages of all the user's conversations
	send(c *conversation, text string)
	mark(c *conversation, at position)
	readPage(c *conversation)
	ping()
	close()
}

// Run measures a chatnode cluster.
func (w Workload) Run(ctx context.Context, r *bench.Run) error {
	if !r.Target.SignsTokens() {
		return errors.New("the everyday workload signs in many users, which requires the auth secret: use --secret-file instead of --token")
	}
	return newLoad(w, r.Seed).run(ctx, r, &chatnode{run: r, subscribe: w.Subscribe})
}

// run measures the rates. It does not use r.Target.
func (l *load) run(ctx context.Context, r *bench.Run, sys system) error {
	say := func(format string, args ...any) {
		if r.Progress != nil {
			r.Progress(format, args...)
		}
	}
	defer l.close()
	say("preparing %d users", l.Users)
	if err := l.prepare(ctx, sys); err != nil {
		return fmt.Errorf("prepare %d users: %w", l.Users, err)
	}
	for _, rate := range l.Rates {
		say("measuring %g messages per second for %v", rate, l.Duration)
		res := sys.newResult(ctx, fmt.Sprintf("%g/s", rate), map[string]any{"users": l.Users, "rate": rate, "duration_s": l.Duration.Seconds()})
		if err := l.measure(ctx, sys, rate, &res); err != nil {
			return err
		}
		if err := r.Sink.Add(res); err != nil || res.Values["fits"] == 0 {
			return err
		}
	}
	return nil
}
