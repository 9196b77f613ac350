; Provides the raftyard command. This directory is in the user's PATH by default, so the installer need not edit PATH.
!define RAFTYARD_COMMAND "$PROFILE\AppData\Local\Microsoft\WindowsApps\raftyard.cmd"

!macro customInstall
  Push $0
  FileOpen $0 "${RAFTYARD_COMMAND}" w
  FileWrite $0 '@"$INSTDIR\resources\bin\raftyard.cmd" %*$\r$\n'
  FileClose $0
  Pop $0
!macroend

!macro customUnInstall
  Delete "${RAFTYARD_COMMAND}"
!macroend
