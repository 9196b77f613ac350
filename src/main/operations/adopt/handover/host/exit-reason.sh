# Filters the end of an agent's log. Consul's reason can have several lines, and others follow it.
exit_reason() {
  lines=$(sed -E "/${stack_line:?}/d")
  { log "$lines" | sed -n '/Error starting agent/,$p' | grep -v INFO || log "$lines" | tail -n 3; } |
    tr -s '| \t\r\n' ' ' | cut -c -350 | sed 's/^ $//'
}
