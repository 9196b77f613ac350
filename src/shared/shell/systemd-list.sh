# systemd_list PROPERTIES UNIT...: prints each entry of these list properties on a line of its own, and fails if systemctl does.
# systemctl puts an entry with a space or a backslash, such as the unit db@15\x2dmain.service, in double quotes, and escapes it for a shell.
# Early versions print the backslash as it is, without quotes.
systemd_list() {
  properties=$1
  shift
  listed=$(systemctl show -p "$properties" -- "$@") || return
  printf '%s\n' "$listed" | sed 's/^[A-Za-z]*=//' | grep -oE '"([^"\\]|\\.)*"|[^ ]+' | sed '/^"/{ s/^"//; s/"$//; s/\\\(.\)/\1/g; }'
}
