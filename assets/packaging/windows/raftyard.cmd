@echo off
rem The raftyard command of the Windows installer. A document, or no argument, opens the window; anything else is a command.
if "%~1"=="" goto window
if /i "%~x1"==".raftyard" goto window
if /i "%~x1"==".yaml" goto window
if /i "%~x1"==".yml" goto window
"%~dp0..\..\raftyard.exe" --disable-gpu --log-level=3 --command-line -- %*
exit /b %errorlevel%
:window
start "" "%~dp0..\..\raftyard.exe" %*
