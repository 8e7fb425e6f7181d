@echo off
rem The command line as one program on Windows: the bundle of the package, or in a checkout the script that builds it first.
setlocal
set "here=%~dp0"
set "root=%here%..\.."
set "program=%root%\build\engine\blackstart.mjs"
set "node=%root%\..\runtime\node.exe"
if exist "%here%main.ts" set "program=%root%\scripts\blackstart.mjs"
if not exist "%node%" set "node=node"
set "NODE_OPTIONS="
"%node%" --disable-warning=ExperimentalWarning --min-semi-space-size=16 --max-semi-space-size=32 --heap-growing-percent=100 "%program%" %*
exit /b %ERRORLEVEL%
