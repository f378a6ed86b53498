#!/bin/bash
# Creates stand-ins for the base images of the Dockerfile in the current directory, because the machine cannot pull them.
# Compiling would take hours, so the stand-in for Go copies the binary that the test has put into the package's directory.
set -euo pipefail
busybox_image=$(grep -o 'busybox:[^ ]*' Dockerfile)
go_image=$(grep -o 'golang:[^ ]*' Dockerfile)
cd "$(mktemp -d)"

import() { # NAME
	tar -c . | docker import --change 'ENV PATH=/usr/bin:/bin' - "$1"
}

mkdir -p bin usr/bin etc/ssl/certs
cp /usr/bin/busybox bin
chroot . /bin/busybox --install -s /bin
import "$busybox_image"

cp /etc/ssl/certs/ca-certificates.crt etc/ssl/certs
cat >usr/bin/go <<'END'
#!/bin/sh
# go env NAME, or go build -o FILE PACKAGE
[ "$1" = env ] || cp "$4/chatnode" "$3"
END
chmod +x usr/bin/go
import "$go_image"
