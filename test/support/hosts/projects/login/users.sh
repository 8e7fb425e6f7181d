#!/bin/sh
# A stand-in for a login service. It lists the addresses in its SQLite file.
printf 'Content-Type: text/plain\r\n\r\n'
strings /data/login.sqlite | grep -o 'user[0-9]*@example.com'
