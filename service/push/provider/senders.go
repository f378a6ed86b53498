package provider

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/service/push"
)

// Senders maps each kind of subscription to its sender.
type Senders map[string]push.Sender

// New returns the senders for Web Push and webhooks, and for FCM and APNs if their credentials are configured. The function vapid returns
// the cluster's current keys for Web Push.
func New(cfg push.Config, vapid func() []VAPID, via network.Network, clock *clustertime.Clock) (Senders, error) {
	dialer, err := cfg.Dialer()
	if err != nil {
		return nil, err
	}
	client := NewClient(dialer.Via(via))
	all := Senders{push.Web: &Web{Keys: vapid, Client: client, Clock: clock}, push.Hook: &Hook{Client: client, Clock: clock}}
	if cfg.FCM.KeyFile != "" {
		key, err := readKeyFile(cfg.FCM.KeyFile)
		if err == nil {
			all[push.FCM], err = NewFCM(key, client)
		}
		if err != nil {
			return nil, fmt.Errorf("push.fcm.key_file: %w", err)
		}
	}
	if cfg.APNS.KeyFile != "" {
		key, err := readKeyFile(cfg.APNS.KeyFile)
		if err == nil {
			apns := APNSKey{File: key, ID: cfg.APNS.KeyID, Team: cfg.APNS.TeamID, Topic: cfg.APNS.Topic, OtherTopics: cfg.APNS.OtherTopics}
			all[push.APNS], err = NewAPNS(apns, cfg.APNS.Sandbox, client, clock)
		}
		if err != nil {
			return nil, fmt.Errorf("push.apns.key_file: %w", err)
		}
	}
	return all, nil
}

// readKeyFile reads a key file in any supported text encoding.
func readKeyFile(file string) ([]byte, error) {
	content, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if content, err = textfile.Plain(content); err == nil && len(bytes.TrimSpace(content)) == 0 {
		return nil, fmt.Errorf("the key file %s is empty", file)
	}
	return content, err
}

// explainPEM replaces the JWT library's error about a key, which is the same for every damage that copying does to a PEM file.
func explainPEM(key []byte, err error) error {
	if block, _ := pem.Decode(key); block != nil {
		return err
	}
	return errors.New("the text has no intact PEM block" + textfile.Suspect(key) + ": it needs the lines -----BEGIN PRIVATE KEY----- and " +
		"-----END PRIVATE KEY-----, without indentation or quotes, and with real line breaks; use the file as it was downloaded")
}

// Post sends a webhook request.
func (s Senders) Post(ctx context.Context, t *push.Target, body []byte) push.Outcome {
	return s[push.Hook].(*Hook).Post(ctx, t, body)
}

// Send implements [push.Sender].
func (s Senders) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	by := s[t.Kind]
	if by == nil {
		return denied(fmt.Errorf("this node has no credentials for the push service %s", t.Kind), "check the settings under push."+t.Kind)
	}
	return by.Send(ctx, t, n)
}

// nameBytesMin is the minimum length, in bytes, to which a title or name is shortened to make space for an encrypted text.
const nameBytesMin = 64

// fit encodes a notification in a provider's format, shortening its longest text until the result fits the size limit. An
// encrypted text is useless when truncated, so it is included whole or not at all.
func fit(whole push.Notice, most int, form func(*push.Notice) any) ([]byte, error) {
	for n := whole; ; {
		b, err := json.Marshal(form(&n))
		longest := slices.MaxFunc([]*string{&n.Text, &n.Title, &n.From}, func(a, b *string) int { return len(*a) - len(*b) })
		switch {
		case err != nil || len(b) <= most || *longest == "" && n.Sealed == nil:
			return b, err
		case n.Sealed != nil && len(*longest) <= nameBytesMin:
			n = whole
			n.Sealed = nil
		default:
			*longest = strings.ToValidUTF8((*longest)[:len(*longest)*3/4], "")
		}
	}
}

// age returns a token's age by the wall clock, so that the token is replaced after the clock is corrected.
func age(made time.Time) time.Duration { return time.Since(made.Round(0)).Abs() }
