#!/bin/sh
# Runs as root inside a new root file system, after customize.sh. Debian installs sudo-rs and uutils beside
# the usual programs. This puts them in their place, as in Ubuntu 26.04, which keeps GNU's cp, mv and rm.
set -eu

replace() { # replace PROGRAM REPLACEMENT
  test -x "$2"
  dpkg-divert --quiet --local --no-rename --add "$1"
  cp -s --remove-destination "$2" "$1"
}

chmod u+s /usr/lib/cargo/bin/sudo
replace /usr/bin/sudo /usr/lib/cargo/bin/sudo
replace /usr/sbin/visudo /usr/lib/cargo/bin/visudo
for program in $(dpkg -L coreutils | grep -E '^/usr/s?bin/.' | grep -vE '/(cp|mv|rm)$'); do
  uutil=/usr/lib/cargo/bin/coreutils/${program##*/}
  [ ! -e "$uutil" ] || replace "$program" "$uutil"
done

sudo --version 2>&1 | grep sudo-rs
mkdir --version | grep uutils
