/** Shell function that finds paths which root cannot safely write to. */

/**
 * Prints the first component of a path that users other than root and the login user could replace, and so redirect what root writes there.
 * A missing component is judged by the directory in which it will be created. Symbolic links are followed, and their targets checked too.
 * Same rule as sshd's StrictModes: https://man.openbsd.org/sshd_config#StrictModes
 */
export const CHANGEABLE = `changeable() (
  at=$1 below=
  while :; do
    if [ -L "$at" ] && [ ! -e "$at" ]; then echo "$at"; exit; fi
    if [ -e "$at" ]; then
      read -r owner group mode <<EOF
$(stat -c '%u %g 0000%a' -- "$at")
EOF
      [ "$owner" = 0 ] || [ "$owner" = "\${SUDO_UID:-$(id -u)}" ] || { echo "$at"; exit; }
      if [ -L "$at" ]; then
        target=$(readlink -- "$at")
        case $target in /*) ;; *) target=\${at%/*}/$target ;; esac
        found=$(changeable "$target")
        if [ -n "$found" ]; then echo "$found"; exit; fi
      else
        open=
        case $mode in *[2367]) open=yes ;; *[2367]?) [ "$group" = 0 ] || [ "$group" = "\${SUDO_GID:-$(id -g)}" ] || open=yes ;; esac
        # The sticky bit prevents other users from replacing files that root owns.
        case $below$mode in yes*[1357]???) open= ;; esac
        if [ -n "$open" ]; then echo "$at"; exit; fi
      fi
      below=yes
    fi
    [ "$at" != / ] || exit 0
    at=\${at%/*}; at=\${at:-/}
  done
)
`;
