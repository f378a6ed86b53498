package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// leadersReturnMax is how long the preferred zone may need to get its leaders back after many failures.
const leadersReturnMax = 6 * time.Minute

// addRegions spreads a tenth of the seeds over three regions, and those whose faults were chosen by name and need that.
func (p *plan) addRegions(random bool) {
	if random {
		p.regions = p.seed%10 == 1 && !p.beyondModel
	} else {
		p.regions = p.needs(regions)
	}
	if !p.regions {
		return
	}
	p.zones, p.level, p.nodes = true, fsm.LevelMax, pick(rand.New(rand.NewPCG(p.seed, 14)), 3, 3, 6)
	if random {
		p.faults = append(p.faults, named("cut-region", "power-region", "prefer-zone")...)
		p.lasting = named("stay-region") // the other limits assume a LAN
	}
}

func (x *injection) anyRegion() string { return pick(x.rnd, launch.Regions()...) }

func (x *injection) serversIn(region string) []*place {
	return slices.DeleteFunc(slices.Concat(x.nodes, x.frontends), func(p *place) bool { return p.Region() != region })
}

func cutRegion(x *injection) error {
	region := x.anyRegion()
	return x.hold(partitionMax, x.cluster.CutRegion(region), "%s reaches no other region", region)
}

func powerRegion(x *injection) error {
	servers := slices.DeleteFunc(x.serversIn(x.anyRegion()), func(p *place) bool { return !p.available() })
	if len(servers) == 0 {
		return errIdle
	}
	for _, p := range servers {
		defer x.cutPower(p)()
	}
	x.last(downtimeMax)
	return nil
}

func preferZone(x *injection) error {
	zone := pick(x.rnd, append(launch.Regions(), "")...)
	x.note("prefer the zone %q", zone)
	return x.ask(func(ctx context.Context) error { return x.cluster.PreferZone(ctx, zone) })
}

// stayWithoutRegion requires that the leaders reach the preferred region, and that clients are then served without any one region.
func stayWithoutRegion(x *injection) error {
	preferred, lost := x.anyRegion(), x.anyRegion()
	ctx, cancel := context.WithTimeout(x.active, leadersReturnMax)
	defer cancel()
	if err := x.cluster.PreferZone(ctx, preferred); err != nil {
		return err
	}
	if err := x.cluster.AwaitLeadersIn(ctx, preferred); err != nil {
		return err
	}
	return x.endure(pauseMax, x.serversIn(lost), func() func() {
		x.note("%s reaches no other region, and %s is preferred", lost, preferred)
		return x.cluster.CutRegion(lost)
	})
}
