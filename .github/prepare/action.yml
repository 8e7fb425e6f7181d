name: Prepare
description: Node, and on Linux what a window needs
inputs:
  packages:
    description: '"window", or "all" for everything that the tests use'
    default: window
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      with:
        node-version: 26
        cache: npm
    - name: Allow unprivileged user namespaces (Chromium's sandbox)
      if: runner.os == 'Linux'
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - name: Install micromamba (current database servers and backup programs)
      if: runner.os == 'Linux' && inputs.packages == 'all'
      uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - name: Load the bridge filter (the test clusters)
      if: runner.os == 'Linux' && inputs.packages == 'all'
      shell: bash
      run: sudo modprobe br_netfilter
    - name: Install the system's packages
      if: runner.os == 'Linux'
      shell: bash
      env:
        WHICH: ${{ inputs.packages }}
      run: |
        sudo apt-get update
        sudo install -D -m 644 /dev/null /etc/ssh/sshd_not_to_be_run # the tests start their own
        node scripts/system-packages.mjs "$WHICH" | xargs sudo apt-get install -y --no-install-recommends debian-archive-keyring
