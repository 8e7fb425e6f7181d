#!/bin/sh
# Nothing to undo. This replaces the packager's own script, which would remove /usr/bin/blackstart during an upgrade.
