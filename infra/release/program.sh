#!/bin/sh
# Builds `registrar` for a target of Rust, and packs it into dist/. Further arguments are for cargo. PROFILE=dev does not optimize.
set -eu
target=${1:?"usage: $0 TARGET [ARGUMENT...]"}
shift
cd "$(dirname "$0")/../.."
profile=${PROFILE:-dist}
case $profile in dev) folder=debug ;; *) folder=$profile ;; esac
# The tags of the wheels in pack.py name these versions of macOS and glibc.
export MACOSX_DEPLOYMENT_TARGET=11.0
case $target in
*-gnu) set -- zigbuild --target "$target.2.28" "$@" ;;
*-musl) set -- zigbuild --target "$target" "$@" ;;
*) set -- build --target "$target" "$@" ;;
esac
cargo "$@" --locked --profile "$profile" -p registrar
python3 infra/release/pack.py program "$target" "${CARGO_TARGET_DIR:-target}/$target/$folder/registrar" dist
