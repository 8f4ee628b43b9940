#!/bin/sh
# The Debian image takes the same arguments as the small one.
# CI runners pass a shell instead, or a command that only waits.
case "${1-}" in
*/* | bash | cat | curl | git | nc | registrar | sh | sleep | tail) exec "$@" ;;
*) exec registrar "$@" ;;
esac
