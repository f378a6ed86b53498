package described

import (
	"time"

	"github.com/pquerna/otp/totp"
)

// twoFactor enrolls a user during a sign-in, and then manages the factor.
func (w *world) twoFactor() {
	code := func() string { return must(totp.GenerateCode(w.get("setup.totp.secret"), time.Now())) }
	w.run(`
		op POST admin/users {"user":"tia","password":"$password","admin":false}
		setup = - POST login/challenge {"user":"tia","password":"$password","setup":"totp"}`)
	w.vars["code"] = code()
	w.run(`
		tia = - POST login {"user":"tia","password":"$password","second_factor":{"challenge":"${setup.challenge}","code":"$code"}}
		tia POST two-factor/confirm {"password":"$password","second_factor":{"code":"${tia.recovery_codes.0}"}}
		tia GET two-factor until "recovery_codes_left":9
		tia POST two-factor/recovery-codes
		tia POST two-factor/challenge {"setup":"passkey"} until "id":"localhost"
		setup = tia POST two-factor/challenge {"setup":"totp"}`, "Origin", "http://localhost")
	w.vars["code"] = code()
	w.run(`
		added = tia POST two-factor/factors {"challenge":"${setup.challenge}","code":"$code","name":"Phone"}
		op GET admin/users?q=tia until "two_factor":true
		tia DELETE two-factor/factors/${added.id}
		op POST admin/users/two-factor/reset {"user":"tia"}
		op POST admin/two-factor {"require":"off"}
		op GET admin/two-factor
		op GET admin/two-factor/preview?require=everyone
		op GET admin/users/sign-ins?user=tia until "by":"op"
		op GET admin/audit until require=off`)
}
