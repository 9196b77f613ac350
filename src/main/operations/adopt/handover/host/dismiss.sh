# Ends the watch over a handover.
dismiss() {
  rm -f "${home:?}/${watched:?}" "${lease:?}" "/etc/systemd/system/${service:?}" "/etc/systemd/system/multi-user.target.wants/$service"
}
