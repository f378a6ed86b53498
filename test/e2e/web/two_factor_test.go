//go:build e2e

package web

import (
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/webauthn"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/oathtool"
)

// TestPasskeys follows an administrator whose every request reaches another of three nodes through a proxy.
func TestPasskeys(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	proxy := roundRobinProxy(t, c)
	ann := newFactorUser(t, c, withHostName(proxy, "old"), "en", laptop())
	ann.load(linkPath(ann.operate("user", "add", "ann", "--admin", "--link")))
	ann.fill("#password", "correct horse")
	ann.show("auth.saveAndSignIn", ".app")

	codes := ann.addFirstPasskeyInConsole()
	ann.leaveAccount()
	ann.signInWithPasskey()

	ann.walk.url = withHostName(c.Nodes[2].URL(), "old")
	ann.load("/console/security")
	ann.submitCredentials("ann", "correct horse", "twoFactor.passkeyHint")
	ann.show("twoFactor.usePasskey", "twoFactor.lastUsed")

	ann.walk.url = withHostName(proxy, "new")
	ann.recoverAtNewHost(codes[0])
	ann.resetInConsole()
}

func (u factorUser) addFirstPasskeyInConsole() (recoveryCodes []string) {
	u.load("/console/security")
	u.tap(`[value="admins"]`)
	u.see("consoleSecurity.signedOut")
	u.show("common.save", "consoleSecurity.ownFirst")
	u.show("twoFactor.addPasskey", "twoFactor.signsOutOthers")
	u.fill("#passkey_name", evil)
	u.show("twoFactor.createPasskey", ".factor-codes")
	escape := input.DispatchKeyEventParams{Type: "keyDown", Key: "Escape", WindowsVirtualKeyCode: 27}
	for range 3 {
		command(u.person, input.DispatchKeyEvent, escape)
		u.see(".factor-codes")
	}
	accessible(u.person)
	recoveryCodes = u.saveCodes("twoFactor.on")
	call[string](u.person, "says", ".factors li", evil)
	u.show("common.save", "settings.saved")
	accessible(u.person)
	u.dialog("twoFactor.removePasskey", "error.lastFactor")
	u.tap("twoFactor.addPasskey")
	u.dialog("twoFactor.createPasskey", "twoFactor.passkeyExists")
	return recoveryCodes
}

// signInWithPasskey succeeds after a canceled dialog, a declined prompt and an expired challenge.
func (u factorUser) signInWithPasskey() {
	u.submitCredentials("ann", "correct horse", "twoFactor.passkeyHint")
	u.tap("common.cancel")
	u.show(".door .btn.main:enabled", "twoFactor.passkeyHint")
	run[bool](u.person, `person.until(() => document.activeElement.matches("dialog .btn.main"))`)
	command(u.person, webauthn.SetUserVerified, webauthn.SetUserVerifiedParams{AuthenticatorID: u.authenticator})
	u.show("twoFactor.usePasskey", "twoFactor.passkeyCanceled")
	accessible(u.person)
	command(u.person, webauthn.SetUserVerified, webauthn.SetUserVerifiedParams{AuthenticatorID: u.authenticator, IsUserVerified: true})
	u.disturb("expireChallenge", "/v1/login")
	u.show("twoFactor.usePasskey", "error.challengeExpired")
	u.show("twoFactor.usePasskey", ".app")
}

func (u factorUser) recoverAtNewHost(recoveryCode string) {
	u.load("/#settings/security")
	u.submitCredentials("ann", "correct horse", "twoFactor.otherHost")
	call[string](u.person, "says", ".factor-warning", "old.localhost")
	u.show("twoFactor.lockedOut", "twoFactor.lockedOutHelp")
	accessible(u.person)
	u.enterCode("#recovery_code", " "+strings.ToUpper(recoveryCode), "twoFactor.addForHost")
	u.show("twoFactor.createPasskey", "twoFactor.onlyAt")
	accessible(u.person)
	u.show(".factors li:has(.elsewhere) button", "twoFactor.removeEffect")
	u.tap("common.remove")
	call[bool](u.person, "gone", ".elsewhere")

	u.disturb("ageSession", "/recovery-codes")
	u.show("twoFactor.regenerate", "twoFactor.regenerateEffect")
	u.show("twoFactor.regenerate", "twoFactor.confirmTitle")
	u.fill("#current_password", "wrong horse")
	u.show("twoFactor.usePasskey", "error.wrongPassword")
	u.fill("#current_password", "correct horse")
	u.tap("twoFactor.usePasskey")
	u.saveCodes("twoFactor.codesLeft")
}

// resetInConsole resets the administrator's own factors, after which the policy demands a new one.
func (u factorUser) resetInConsole() {
	u.load("/console/people")
	u.see("consoleSecurity.on")
	u.show("consoleUsers.manageLabel", "consoleHistory.action")
	u.show("consoleHistory.action", "consoleHistory.codesReplaced")
	accessible(u.person)
	u.closeDialog()
	u.show("consoleUsers.manageLabel", "consoleSecurity.resetAction")
	u.show("consoleSecurity.resetAction", "consoleUsers.ownAccountWarning")
	u.disturb("ageSession", "/two-factor/reset")
	u.show("consoleSecurity.reset", "twoFactor.confirmTitle")
	u.fill("#current_password", "correct horse")
	u.show("twoFactor.usePasskey", "#password")
	u.submitCredentials("ann", "correct horse", "twoFactor.enrollIntro")
	u.tap("twoFactor.passkey", "twoFactor.createPasskey")
	u.saveCodes(".con")
	u.goTo("/console/events", ".log td")
	call[string](u.person, "says", ".log .what", "second factors")
}

// TestAuthenticatorCodes uses an IP address, where passkeys are unavailable, and a phone in Arabic.
func TestAuthenticatorCodes(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-inviters", "everyone"}})
	u := newFactorUser(t, c, c.Nodes[0].URL(), "ar", phone())
	u.load(linkPath(invitationLink(t, c, "ida", "tea", "Tea", 1)))
	u.submitCredentials("ann", "correct horse", ".app")
	secret, codes := u.addAppOverBadNetwork()
	u.leaveAccount()
	u.followLinks(secret, codes)
	u.leaveAccount()
	u.operate("workspace", "two-factor", "--require", "everyone")
	u.enrollByInvitation(linkPath(invitationLink(t, c, "ida", "coffee", "Coffee", 1)))
	u.leaveAccount()
	u.setFirstPassword()
}

func (u factorUser) addAppOverBadNetwork() (secret string, recoveryCodes []string) {
	u.goTo("/#settings/security", "twoFactor.useLocalhost")
	u.disturb("ageSession", "/challenge")
	u.show("twoFactor.addApp", "twoFactor.confirmTitle")
	u.enterCode("#current_password", "correct horse", `#totp[dir="ltr"][autocomplete="one-time-code"]`)
	u.disturb("expireChallenge", "/factors")
	u.enterCode("#totp", oathtool.Code(u.t, u.appSecret()), "twoFactor.scanAgain")
	secret = u.appSecret()
	u.enterCode("#totp", oathtool.Wrong(u.t, secret), "error.wrongCode")
	accessible(u.person)
	u.disturb("loseResponse", "/factors")
	u.enterCode("#totp", oathtool.Code(u.t, secret), "twoFactor.codesLost")
	u.disturb("loseResponse", "/recovery-codes")
	u.show("twoFactor.regenerate", "twoFactor.regenerateUncertain")
	u.tap("twoFactor.regenerate")
	return secret, u.saveCodes("twoFactor.on")
}

// followLinks checks that neither a sign-in link nor a password link skips the second step, and that canceling it leaves the link valid.
func (u factorUser) followLinks(secret string, recoveryCodes []string) {
	link := linkPath(u.operate("user", "reset", "ann", "--link"))
	u.load(link)
	u.fill("#password", "battery staple")
	u.dialog("auth.saveAndSignIn", "#totp")
	u.show("auth.saveAndSignIn", "#totp")
	code := oathtool.Next(u.t, secret)
	u.enterCode("#totp", code[:3]+" "+code[3:], ".app")

	u.load(strings.Replace(linkPath(u.operate("user", "reset", "ann", "--link")), "reset", "ticket", 1))
	u.see("twoFactor.signInIntro")
	u.enterCode("#totp", code, "error.codeUsed")
	for range 6 {
		u.enterCode("#totp", oathtool.Wrong(u.t, secret), "dialog .note.bad")
	}
	u.see("error.tooManyCodes")
	u.tap("twoFactor.useRecoveryCode")
	u.enterCode("#recovery_code", recoveryCodes[0], ".app")
}

// enrollByInvitation creates an account under the policy. Its setup is canceled once, and then loses its response.
func (u factorUser) enrollByInvitation(link string) {
	u.load(link)
	u.submitCredentials("bob", "correct horse", "twoFactor.enrollIntro")
	u.show("common.cancel", "twoFactor.accountCreated")
	u.show("auth.signInAndJoin", "#totp")
	secret := u.appSecret()
	u.disturb("loseResponse", "/v1/login")
	u.enterCode("#totp", oathtool.Code(u.t, secret), "twoFactor.signInIntro")
	u.enterCode("#totp", oathtool.Next(u.t, secret), "twoFactor.codesLost")
	u.tap("twoFactor.regenerate")
	u.saveCodes(".composer")
	call[string](u.person, "says", ".who", "Coffee")
}

// setFirstPassword checks that a user who has only a link and a factor can confirm their identity without signing out.
func (u factorUser) setFirstPassword() {
	u.load(strings.Replace(linkPath(u.operate("user", "add", "lin", "--link")), "reset", "ticket", 1))
	secret := u.appSecret()
	u.enterCode("#totp", oathtool.Code(u.t, secret), ".factor-codes")
	u.saveCodes(".app")
	u.goTo("/#settings/password", "settings.setPassword")
	u.fill("#new", "correct horse")
	u.disturb("ageSession", "/v1/password")
	u.show("settings.setPassword", "twoFactor.confirmTitle")
	u.enterCode("#totp", oathtool.Next(u.t, secret), "settings.passwordSaved")
}
