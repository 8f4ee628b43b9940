#!/bin/sh
# Makes the root file system of the image around a static program. CA_FILE names the CA certificates that the image trusts.
set -eu
[ $# = 2 ] || { echo "usage: $0 PROGRAM NEW-FOLDER" >&2; exit 2; }
umask 022
mkdir "$2"
mkdir -p "$2/usr/bin" "$2/usr/share/registrar" "$2/etc/ssl/certs" "$2/var/lib/registrar"
chmod 775 "$2/var/lib/registrar"
install -m 755 "$1" "$2/usr/bin/registrar"
install -m 755 "$(dirname "$0")/entrypoint.sh" "$2/usr/share/registrar/entrypoint.sh"
install -m 644 "$(dirname "$0")/../../LICENSE" "$2/usr/share/registrar/LICENSE"
install -m 644 "${CA_FILE:-/etc/ssl/certs/ca-certificates.crt}" "$2/etc/ssl/certs/ca-certificates.crt"
echo 'registrar:x:65532:65532::/var/lib/registrar:/sbin/nologin' >"$2/etc/passwd"
echo 'registrar:x:65532:' >"$2/etc/group"
