#!/bin/bash
[[ $1 != -* ]] || set -- traefik "$@"
exec "$@"
