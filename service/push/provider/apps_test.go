package provider

import (
	"net/http"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/push/pushtest"
)

// senders are those of a node with all keys.
func senders(t *testing.T, s *pushtest.Server, client *http.Client) Senders {
	t.Helper()
	fcm, err := NewFCM(s.ServiceAccount(t), client)
	if err != nil {
		t.Fatal(err)
	}
	apns, err := NewAPNS(APNSKey{File: s.AppleKey(t), ID: "K1", Team: "T1", Topic: "org.example.chat"}, false, client, nil)
	if err != nil {
		t.Fatal(err)
	}
	key, err := testVAPID()
	if err != nil {
		t.Fatal(err)
	}
	fcm.Service, apns.Service = s.URL, s.URL
	return Senders{push.FCM: fcm, push.APNS: apns, push.Web: &Web{Keys: func() []VAPID { return []VAPID{key} }, Client: client}}
}

// TestWhoIsToBlame: where a provider refuses the settings of a node, targets stay; only those end that it says
// are wrong, or that it refuses while it takes others.
func TestWhoIsToBlame(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind        string
		status      int
		body        string
		want, later push.Result // before and after the provider has taken a notice
	}{
		{push.APNS, 400, `{"reason":"BadDeviceToken"}`, push.Denied, push.Gone},
		{push.APNS, 400, `{"reason":"DeviceTokenNotForTopic"}`, push.Denied, push.Gone},
		{push.APNS, 400, `{"reason":"TopicDisallowed"}`, push.Denied, push.Denied},
		{push.APNS, 403, `{"reason":"InvalidProviderToken"}`, push.Denied, push.Denied},
		{push.APNS, 403, `{"reason":"ExpiredProviderToken"}`, push.Later, push.Later},
		{push.APNS, 410, `{"reason":"Unregistered"}`, push.Gone, push.Gone},
		{push.APNS, 410, `{"reason":"ExpiredToken"}`, push.Gone, push.Gone},
		{push.APNS, 413, `{"reason":"PayloadTooLarge"}`, push.Rejected, push.Rejected},
		{push.APNS, 429, `{"reason":"TooManyRequests"}`, push.Later, push.Later},
		{push.FCM, 400, `{"error":{"message":"The registration token is not a valid FCM registration token","status":"INVALID_ARGUMENT"}}`, push.Gone, push.Gone},
		{push.FCM, 400, `{"error":{"message":"Message too big","status":"INVALID_ARGUMENT"}}`, push.Rejected, push.Rejected},
		{push.FCM, 401, `{"error":{"details":[{"errorCode":"THIRD_PARTY_AUTH_ERROR"}]}}`, push.Denied, push.Denied},
		{push.FCM, 403, `{"error":{"details":[{"errorCode":"SENDER_ID_MISMATCH"}]}}`, push.Denied, push.Gone},
		{push.FCM, 403, `{"error":{"status":"PERMISSION_DENIED"}}`, push.Denied, push.Denied},
		{push.FCM, 404, `{"error":{"details":[{"errorCode":"UNREGISTERED"}]}}`, push.Gone, push.Gone},
		{push.FCM, 404, `{"error":{"message":"Requested entity was not found.","status":"NOT_FOUND"}}`, push.Denied, push.Denied},
		{push.Web, 400, `{"reason":"VapidPkHashMismatch"}`, push.Gone, push.Gone},
		{push.Web, 401, `{"code":401,"errno":109,"error":"Unauthorized"}`, push.Denied, push.Denied},
		{push.Web, 403, `{"reason":"BadJwtToken"}`, push.Denied, push.Denied},
		{push.Web, 403, `the VAPID credentials in the authorization header do not correspond to the credentials used to create the subscriptions.`,
			push.Gone, push.Gone},
		{push.Web, 410, ``, push.Gone, push.Gone},
	} {
		s := pushtest.New(t)
		all := senders(t, s, trusting(t, s.Server))
		target := &push.Target{Kind: c.kind, Token: "phone"}
		if c.kind == push.Web {
			*target = s.Subscribe(t, "browser", all[push.Web].(*Web).Keys()[0].Public())
		}
		if c.kind == push.FCM { // it signs in before
			if _, err := all[push.FCM].(*FCM).login(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		refuse := func(want push.Result) {
			t.Helper()
			s.Fail(&pushtest.Refusal{Status: c.status, Body: c.body})
			if o := all.Send(t.Context(), target, &push.Notice{User: "bob", Conv: "tea"}); o.Result != want {
				t.Errorf("%s %d %s: %+v, want %v", c.kind, c.status, c.body, o, want)
			}
			s.Fail(nil)
		}
		refuse(c.want)
		if o := all.Send(t.Context(), target, &push.Notice{User: "bob", Conv: "tea"}); o.Result != push.Accepted {
			t.Fatalf("%s: %+v", c.kind, o)
		}
		refuse(c.later)
	}
}

// TestApps sends to apps by both of their services, which lose tokens and fail.
func TestApps(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	client := trusting(t, s.Server)
	all := senders(t, s, client)
	s.RemoveApp("removed")
	n := &push.Notice{User: "bob", Conv: "tea", Title: "Tea", From: "Ann", Unread: 3, Badge: 7}
	for _, kind := range []string{push.FCM, push.APNS} {
		try := func(token string, want push.Result) {
			t.Helper()
			if o := all.Send(t.Context(), &push.Target{Kind: kind, Token: token}, n); o.Result != want {
				t.Errorf("%s %s: %+v, want %d", kind, token, o, want)
			}
		}
		try("phone", push.Accepted)
		d := s.Await(t, kind, func(d pushtest.Delivery) bool { return d.Path == "phone" && d.Status == 200 })
		if d.Notice.Conv != "tea" || d.Notice.User != "bob" || d.Notice.Title != "Tea" || d.Notice.Text != "Ann: 3 new messages" {
			t.Errorf("%s shows %+v", kind, d.Notice)
		}
		try("removed", push.Gone)
		s.Fail(&pushtest.Refusal{Status: 503})
		try("phone", push.Later)
		s.Fail(nil)
		try("phone", push.Accepted)
	}
	if o := all.Send(t.Context(), &push.Target{Kind: "pigeon"}, n); o.Result != push.Denied {
		t.Errorf("an unknown kind: %+v", o)
	}
}

func TestAppNotificationsAreLocalized(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	all := senders(t, s, trusting(t, s.Server))
	for _, kind := range []string{push.FCM, push.APNS} {
		for _, tt := range []struct {
			locale string
			unread uint64
			want   string
		}{
			{"", 1, "Ann: New message"},
			{"de-AT", 3, "Ann: 3 neue Nachrichten"},
			{"zh", 1, "Ann：新消息"},
			{"ar", 2, "\u2068Ann\u2069: \u2068رسالتان جديدتان\u2069"},
		} {
			target := &push.Target{Kind: kind, Token: kind + tt.locale}
			n := &push.Notice{User: "bob", Conv: "tea", Title: "Tea", From: "Ann", Unread: tt.unread, Locale: tt.locale}
			if o := all.Send(t.Context(), target, n); o.Result != push.Accepted {
				t.Fatalf("%s: %+v", target.Token, o)
			}
			if d := s.Await(t, target.Token, func(d pushtest.Delivery) bool { return d.Path == target.Token }); d.Notice.Text != tt.want {
				t.Errorf("%s shows %q, want %q", target.Token, d.Notice.Text, tt.want)
			}
		}
	}
}

// TestFailedSignIn: while Google refuses the account, others do not wait for one attempt after the other.
func TestFailedSignIn(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	fcm, err := NewFCM(s.ServiceAccount(t), trusting(t, s.Server))
	if err != nil {
		t.Fatal(err)
	}
	fcm.Service = s.URL
	s.Fail(&pushtest.Refusal{Status: 503})
	for range 3 {
		if o := fcm.Send(t.Context(), &push.Target{Kind: push.FCM, Token: "phone"}, &push.Notice{}); o.Result != push.Later {
			t.Errorf("without a token: %+v", o)
		}
	}
	if n := len(s.Journal()); n != 1 {
		t.Errorf("%d attempts to sign in, want 1", n)
	}
}

// testVAPID derives the key only once, because that is deliberately slow.
var testVAPID = sync.OnceValues(func() (VAPID, error) { return NewVAPID([]byte("a seed")) })
