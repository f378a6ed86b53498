package account

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account/factor"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const challengeLife = 10 * time.Minute

// challenge is the content of [twofactor.Challenge.Challenge]. The client holds it in encrypted form, so any process can check the answer.
type challenge struct {
	User     chat.UserID
	Epoch    uint64 // of the session that requested it, or 0 during a sign-in
	Stamp    uint64 // see [user.Factors.Stamp]
	IssuedMS int64
	Origin   string
	Random   []byte // the WebAuthn challenge, or the secret of a new authenticator app

	Setup        twofactor.Method
	FactorID     string
	RecoverySeed string // only for the first factor
}

func (c *challenge) ceremony(state *user.FactorState) factor.Ceremony {
	return factor.Ceremony{Origin: c.Origin, Nonce: c.Random, Factors: state.Factors.List}
}

func (s *SignIn) challengePurpose() string { return "two-factor challenge " + s.deps.Cluster }

// newChallenge issues a challenge to a caller who has shown a password, a link or a session. The origin is that of the caller's page.
func (s *SignIn) newChallenge(ctx context.Context, state *user.FactorState, setup twofactor.Method, origin string) (out twofactor.Challenge, err error) {
	c := challenge{
		User: state.Account.User, Epoch: state.Session.Epoch, Stamp: state.Factors.Stamp(&state.Account), IssuedMS: s.clusterNow().UnixMilli(),
		Origin: origin, Random: make([]byte, factor.SecretBytes), Setup: setup, FactorID: randomHex(12),
	}
	_, _ = rand.Read(c.Random) // never fails
	if !state.Account.TwoFactor {
		c.RecoverySeed = rand.Text()
	}
	for i := range state.Factors.List { // the process that issued the last challenge may have a faster clock
		if key := &state.Factors.List[i]; key.IsPasskey() && !fsm.Future(key.ProvedMS, c.IssuedMS) {
			c.IssuedMS = max(c.IssuedMS, key.ProvedMS+1)
		}
	}
	ceremony := c.ceremony(state)
	switch setup {
	case "":
		out.Passkey, err = ceremony.RequestOptions()
	case twofactor.Passkey:
		if len(state.Factors.List) >= user.FactorsMax { // before the device stores a passkey that would be rejected
			return out, user.TooManyFactors().Err(opFactors)
		}
		out.Passkey, err = ceremony.CreationOptions(c.User, c.FactorID)
	case twofactor.TOTP:
		out.TOTP, err = factor.DescribeTOTP(cmp.Or(s.workspaceName(ctx), ceremony.Host(), "chatnode"), c.User, c.Random)
	default:
		err = chat.E(opFactors, chat.Invalid, "setup must be totp or passkey", nil)
	}
	plain, _ := json.Marshal(c) // cannot fail for this type
	out.User, out.Challenge = c.User, base64.RawURLEncoding.EncodeToString(s.deps.Secret().Encrypt(s.challengePurpose(), plain))
	out.Methods, out.OtherHosts = methodsAt(ceremony.Host(), &state.Factors)
	return out, err
}

// workspaceName returns "" if the name cannot be read, because it is only a label.
func (s *SignIn) workspaceName(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, liveWait)
	defer cancel()
	w, _ := s.directory.Workspace(ctx)
	return w.Name
}

// methodsAt returns the methods that work at a host, and the hosts of the passkeys that do not.
func methodsAt(host string, factors *user.Factors) (methods []twofactor.Method, otherHosts []string) {
	methods = []twofactor.Method{}
	for i := range factors.List {
		if one := &factors.List[i]; one.IsPasskey() && one.Host != host {
			otherHosts = append(otherHosts, one.Host)
		} else {
			methods = append(methods, methodOf(one))
		}
	}
	slices.Sort(methods)
	slices.Sort(otherHosts)
	if len(factors.Recovery) > 0 {
		methods = append(methods, twofactor.RecoveryCode)
	}
	return slices.Compact(methods), slices.Compact(otherHosts)
}

func methodOf(one *user.Factor) twofactor.Method {
	if one.IsPasskey() {
		return twofactor.Passkey
	}
	return twofactor.TOTP
}

// openChallenge checks everything about a challenge except its stamp, which the state machine compares once it has ruled out a retry.
func (s *SignIn) openChallenge(state *user.FactorState, text string) (c challenge, err error) {
	encrypted, _ := base64.RawURLEncoding.DecodeString(text) // a damaged challenge cannot be decrypted
	plain, ok := s.deps.Secret().Decrypt(s.challengePurpose(), encrypted)
	nowMS := s.clusterNow().UnixMilli()
	if !ok || json.Unmarshal(plain, &c) != nil || c.User != state.Account.User || c.Epoch != state.Session.Epoch ||
		nowMS-c.IssuedMS > challengeLife.Milliseconds() || fsm.Future(c.IssuedMS, nowMS) {
		return c, user.ChallengeExpired().Err(opFactors)
	}
	return c, nil
}

// checkedProof is a [twofactor.Proof] in the form that the state machine needs.
type checkedProof struct {
	proof         user.Proof
	enrollment    user.Enrollment // instead of the proof, for a setup challenge
	recoveryCodes []string        // valid once the enrollment has been applied
	afterSSO      bool            // the first step was single sign-on
}

func (p *checkedProof) enrolls() bool { return p.enrollment.Factor.ID != "" }

var proofMethods = [...]twofactor.Method{user.ByTOTP: twofactor.TOTP, user.ByRecoveryCode: twofactor.RecoveryCode, user.ByPasskey: twofactor.Passkey}

// method returns the kind of factor that was presented or added, if any.
func (p *checkedProof) method() string {
	if p.enrolls() {
		return string(methodOf(&p.enrollment.Factor))
	}
	return string(proofMethods[p.proof.Kind])
}

// checkProof does the cryptographic part of checking a proof, which may be nil. A wrong code is not an error here; see [user.Proof].
func (s *SignIn) checkProof(state *user.FactorState, p *twofactor.Proof) (out checkedProof, err error) {
	if p == nil {
		return out, nil
	}
	var c challenge
	hasPasskey := len(p.Passkey) > 0 && string(p.Passkey) != "null"
	if p.Challenge != "" || hasPasskey {
		if c, err = s.openChallenge(state, p.Challenge); err != nil {
			return out, err
		}
	}
	switch {
	case c.Setup != "":
		return s.checkSetup(state, &c, p)
	case hasPasskey:
		out.proof, err = c.ceremony(state).Verify(p.Passkey)
		out.proof.AtMS, out.proof.Stamp = c.IssuedMS, c.Stamp
	case p.Code != "":
		out.proof, err = s.checkCode(state, p.Code)
	}
	return out, err
}

var errAuthenticatorUnreadable = chat.E(opFactors, chat.Forbidden, "the server cannot check this app's codes, because the auth secret has changed: "+
	"use a recovery code or a passkey, or ask an administrator to reset two-factor sign-in", nil).WithReason(chat.ReasonAuthenticatorUnreadable)

// checkCode checks an authenticator code or a recovery code. An app whose secret cannot be unsealed accepts no code, and remains required.
func (s *SignIn) checkCode(state *user.FactorState, code string) (user.Proof, error) {
	var apps []user.Factor
	unreadable := false
	for _, app := range state.Factors.List {
		if app.IsPasskey() {
			continue
		}
		if key, ok := s.deps.Secret().OpenStored(factor.SealingPurpose(app.ID), string(app.Key)); ok {
			apps = append(apps, user.Factor{ID: app.ID, Key: []byte(key)})
		} else {
			unreadable = true
		}
	}
	proof := factor.CheckCode(state.Account.User, apps, code, s.clusterNow())
	if unreadable && proof.Kind == user.ByTOTP {
		return user.Proof{}, errAuthenticatorUnreadable
	}
	return proof, nil
}

// checkSetup checks the answer to a setup challenge. Wrong codes need no limit here, because the caller was given the secret.
func (s *SignIn) checkSetup(state *user.FactorState, c *challenge, p *twofactor.Proof) (out checkedProof, err error) {
	e := &out.enrollment
	if c.Setup == twofactor.Passkey {
		e.Factor, err = c.ceremony(state).Register(c.FactorID, p.Passkey)
	} else if atMS, ok := factor.MatchTOTP(c.Random, p.Code, s.clusterNow()); ok {
		e.Factor = user.Factor{ID: c.FactorID, Key: c.Random, ProvedMS: atMS}
		if s.deps.Store.Level() >= fsm.Level10 {
			e.Factor.Key = []byte(s.deps.Secret().SealStored(factor.SealingPurpose(c.FactorID), string(c.Random)))
		}
	} else {
		err = user.WrongCode().Err(opFactors)
	}
	if err != nil {
		return out, err
	}
	if c.RecoverySeed != "" {
		out.recoveryCodes, e.Recovery = factor.RecoveryCodes(c.User, c.RecoverySeed)
	}
	e.Stamp = c.Stamp
	e.Factor.Name, err = s.label("factor", p.Name, chat.Invalid)
	return out, err
}
