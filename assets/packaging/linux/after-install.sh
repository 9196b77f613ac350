#!/bin/sh
# Runs after the deb or rpm package is installed or upgraded. after-remove.sh undoes it.
set -e
resources=/opt/Raftyard/resources

link() {
  mkdir -p "$(dirname "/usr/$1")"
  ln -sf "$resources/$1" "/usr/$1"
}
link bin/raftyard
link share/man/man1/raftyard.1
link share/bash-completion/completions/raftyard
link share/fish/vendor_completions.d/raftyard.fish
# Debian's zsh reads the first directory, Fedora's the second.
link share/zsh/vendor-completions/_raftyard
link share/zsh/site-functions/_raftyard

# Chromium uses this helper where users may not create namespaces.
chmod 4755 /opt/Raftyard/chrome-sandbox

update-mime-database /usr/share/mime 2>/dev/null || true
update-desktop-database /usr/share/applications 2>/dev/null || true

# Ubuntu 24.04 grants namespaces by profile. Older versions of AppArmor cannot parse this one, and do not need it.
if apparmor_status --enabled 2>/dev/null && apparmor_parser --skip-kernel-load "$resources/apparmor-profile" 2>/dev/null; then
  cp "$resources/apparmor-profile" /etc/apparmor.d/raftyard
  apparmor_parser --replace /etc/apparmor.d/raftyard || true
fi
