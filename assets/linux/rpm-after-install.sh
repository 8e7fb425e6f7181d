#!/bin/sh
# Chromium's sandbox, where user namespaces are restricted
chmod 4755 /opt/Blackstart/chrome-sandbox
