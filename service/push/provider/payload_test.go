package provider

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/push/pushtest"
)

func TestPayloadsOfApps(t *testing.T) {
	t.Parallel()
	const fields = `{"badge":9,"conv":"tea","seq":17,"thread":4,"time":1760000000123,"unread":2,"user":"amy"}`
	plain := push.Notice{User: "amy", Conv: "tea", Seq: 17, Thread: 4, TimeMS: 1760000000123, Title: "Sam", Text: "{}", Unread: 2, Badge: 9}
	sealed, read := plain, plain
	sealed.Text, sealed.Sealed, read.Read = "", &push.Sealed{Text: "x"}, true
	ringing := plain
	ringing.RingUntilMS, ringing.Lifetime = 1760000045123, 44500*time.Millisecond
	usual, dataOnly := &push.Target{}, &push.Target{AppOptions: push.AppOptions{DataOnly: true, Channel: "messages"}}
	for name, tt := range map[string]struct {
		payload any
		has     []string
		lacks   string
	}{
		"APNs":       {apnsPayload(&plain), []string{`"body":` + fields + `,"conv":"tea","seq":17,"thread":4`}, "mutable-content"},
		"APNs, read": {apnsPayload(&read), []string{`"body":{"badge":9,"conv":"tea","read":true`}, "alert"},
		"FCM": {fcmMessage(usual, &plain), []string{
			`{"channel_id":"default","notification_count":2,"tag":"tea"}`, `"badge":"9"`, `"thread":"4","time":"1760000000123","unread":"2"`,
		}, `"message"`},
		"FCM, encrypted": {fcmMessage(usual, &sealed), []string{
			`"badge":"9","body":"2 new messages","channelId":"default"`, `"message":"2 new messages"`, `"tag":"tea"`,
		}, `"notification"`},
		"FCM, data only": {fcmMessage(dataOnly, &plain), []string{
			`"badge":"2","body":` + jsonText(fields), `"channelId":"messages"`, `"message":"{}"`, `"alert"`,
		}, `"notification"`},
		"FCM, call": {fcmMessage(usual, &ringing), []string{`"ttl":"44s"`, `"apns-expiration":"1760000045"`, `"ring_until":"1760000045123"`}, "86400"},
		"FCM, read": {fcmMessage(dataOnly, &read), []string{`"read":"true"`}, `"title"`}, // Expo would display it
	} {
		got := jsonText(tt.payload)
		for _, want := range tt.has {
			if !strings.Contains(got, want) || strings.Contains(got, tt.lacks) {
				t.Errorf("%s: got %s, want %s and no %s", name, got, want, tt.lacks)
			}
		}
	}
}

// lastRequest is a transport that accepts every notification, and records where the latest one went.
type lastRequest struct{ destination string }

func (l *lastRequest) RoundTrip(r *http.Request) (*http.Response, error) {
	l.destination = r.URL.Host + " " + r.Header.Get("Apns-Topic")
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func TestSubscriptionsSelectTopicAndEnvironment(t *testing.T) {
	t.Parallel()
	key := APNSKey{File: pushtest.New(t).AppleKey(t), Topic: "buyer", OtherTopics: []string{"seller"}}
	for _, tt := range []struct {
		sandbox bool
		options push.AppOptions
		want    string
	}{
		{false, push.AppOptions{}, "production buyer"},
		{true, push.AppOptions{}, "sandbox buyer"},
		{false, push.AppOptions{Topic: "seller", Sandbox: new(true)}, "sandbox seller"},
		{true, push.AppOptions{Topic: "buyer", Sandbox: new(false)}, "production buyer"},
		{false, push.AppOptions{Topic: "other"}, ""},
	} {
		var last lastRequest
		apns, err := NewAPNS(key, tt.sandbox, &http.Client{Transport: &last}, nil)
		if err != nil {
			t.Fatal(err)
		}
		apns.Service, apns.SandboxService = "https://production", "https://sandbox"
		o := apns.Send(t.Context(), &push.Target{Token: "phone", AppOptions: tt.options}, &push.Notice{})
		if last.destination != tt.want || (o.Result == push.Denied) != (tt.want == "") {
			t.Errorf("%+v: sent to %q with the outcome %+v", tt, last.destination, o)
		}
	}
}

func TestWorkingAppDoesNotDeleteTheSubscriptionsOfAnother(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	apns := senders(t, s, trusting(t, s.Server))[push.APNS].(*APNS)
	apns.key.OtherTopics = []string{"seller"}
	send := func(topic string, want push.Result) {
		t.Helper()
		if o := apns.Send(t.Context(), &push.Target{Token: "phone", AppOptions: push.AppOptions{Topic: topic}}, &push.Notice{}); o.Result != want {
			t.Errorf("topic %q: %+v, want %v", topic, o, want)
		}
	}
	send("", push.Accepted)
	s.Fail(&pushtest.Refusal{Status: 400, Body: `{"reason":"DeviceTokenNotForTopic"}`})
	send("seller", push.Denied)
	send("", push.Gone)
	s.Fail(nil)
	send("seller", push.Accepted) // the server would reject a second provider token
}

func TestRingReplacesNoMessage(t *testing.T) {
	message, missed := push.Notice{User: "amy", Conv: "tea", Seq: 16}, push.Notice{User: "amy", Conv: "tea", Seq: 17}
	ring := missed
	ring.RingUntilMS = 1760000045123
	if collapseID(&ring) == collapseID(&message) || collapseID(&missed) != collapseID(&message) {
		t.Errorf("a message has the ID %s, a ring %s, and the missed call %s", collapseID(&message), collapseID(&ring), collapseID(&missed))
	}
}
