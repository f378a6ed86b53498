#!/usr/bin/env bash
# Records the Raft logs of a release's state machine tests, and their outcome in that release.
#
#   test/frozen/testdata/record.sh VERSION COMMIT
set -euo pipefail
version=${1:?give the version} commit=${2:?give the commit}
here=$(cd "$(dirname "$0")" && pwd)
go=$here/../../../scripts/go.sh
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
export CAPTURED=$tree/captured

git -C "$here/../../.." archive "$commit" | tar -x -C "$tree"
cd "$tree"
mkdir -p "$CAPTURED" test/frozen
cp "$here/../frozen_test.go" test/frozen
"$go" test -c -vet=off -o record ./test/frozen

cp "$here/capture.go" fsm
sed -i -E 's/^func \((\w+) \*\w+\) Apply\(.*\{$/&\n\tcapture(\1, payload)/' fsm/group.go
"$go" test -count=1 -vet=off -timeout 1h -skip Alloc ./fsm/...
# Some commands, such as those for email, are applied only by the tests of services.
"$go" test -count=1 -vet=off -run 'Email|Verif|Reset|Import|Forget|Guest|Quota|Factor|Passkey|PushEndpoint|History|RecentSignIn|Visitor|Ring' \
	./service/account ./service/email ./service/push ./node/jobs
"$go" test -count=1 -vet=off -run 'Link|Approv|ResetPassword|AnotherProvider|StatedAddress|AfterARestore' ./service/account/sso ./service/account/scim ./service/incoming
"$go" test -count=1 -vet=off ./service/scheduler ./service/usergroup
./record -test.run TestRecord -test.v -captured "$CAPTURED"
install -m 644 "$CAPTURED/logs.zst" "$here/$version.zst"
