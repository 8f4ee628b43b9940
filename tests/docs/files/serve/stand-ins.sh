# shellcheck shell=bash
# Stand-ins for sudo and systemctl, which run the page's own unit as the present user, with /etc and /var below HOME.
mkdir -p ~/etc/registrar ~/etc/systemd/system ~/var/lib/registrar ~/var/backups/registrar
# The configuration file must supply the address.
unset REGISTRAR_LISTEN

relocated() {
  sed -E "s#/usr/local/bin/##g; s#/(etc|var)/#$HOME&#g"
}

sudo() {
  if [ "$1" = -u ]; then
    shift 2
  fi
  eval "$(printf '%q ' "$@" | relocated)"
}

# Called as `install -m MODE FILE TARGET`. The paths inside the file move below HOME too.
install() {
  relocated <"$3" >"$4"
}

unit_setting() {
  sed -n "s/^$1=//p" ~/etc/systemd/system/registrar.service
}

systemctl() {
  case "$*" in
    "start registrar" | "enable --now --quiet registrar")
      sh -c "exec $(unit_setting ExecStart)" >>~/journal 2>&1 &
      service_process=$!
      sh -c "$(unit_setting ExecStartPost)" >>~/journal 2>&1
      ;;
    "stop registrar") kill "$service_process" && wait "$service_process" ;;
    *) return 1 ;;
  esac
}
