#!/bin/sh
# Undoes after-install.sh. It also runs during an upgrade; only these arguments of dpkg and rpm mean that the package is gone.
set -e
case $1 in
  remove | purge | 0) ;;
  *) exit 0 ;;
esac

for path in bin/raftyard share/man/man1/raftyard.1 share/bash-completion/completions/raftyard \
  share/fish/vendor_completions.d/raftyard.fish share/zsh/vendor-completions/_raftyard share/zsh/site-functions/_raftyard; do
  # Another installation, such as npm's, may own the name by now.
  if [ "$(readlink "/usr/$path")" = "/opt/Raftyard/resources/$path" ]; then rm "/usr/$path"; fi
done

update-mime-database /usr/share/mime 2>/dev/null || true
update-desktop-database /usr/share/applications 2>/dev/null || true

if [ -f /etc/apparmor.d/raftyard ]; then
  apparmor_parser --remove /etc/apparmor.d/raftyard 2>/dev/null || true
  rm /etc/apparmor.d/raftyard
fi
