/** Makes uutils a Debian host's coreutils and sudo-rs its sudo, as they are on Ubuntu 26.04. */
import type { Host } from './host.ts';

/** The links belong to an essential package, as Ubuntu's do. Unlike there, cp, mv and rm are replaced too. */
const SWITCH = String.raw`cd "$(mktemp -d)"; chmod 755 .; mkdir -p DEBIAN usr/bin
printf '%s\n' 'Package: rust-tools' 'Version: 1' 'Architecture: all' 'Essential: yes' 'Depends: rust-coreutils, sudo-rs' \
  'Maintainer: Example' 'Description: Example' >DEBIAN/control
echo '#!/bin/sh' >DEBIAN/preinst; chmod 755 DEBIAN/preinst
for program in /usr/lib/cargo/bin/coreutils/* /usr/lib/cargo/bin/sudo; do
  name=$(basename "$program")
  dpkg-query --listfiles coreutils sudo | grep -Fx "/usr/bin/$name" >/dev/null || continue
  ln -s "$program" "usr/bin/$name"
  cp -a "/usr/bin/$name" "/usr/bin/gnu$name"
  echo "dpkg-divert --no-rename --divert '/usr/bin/gnu$name' '/usr/bin/$name'" >>DEBIAN/preinst
done
dpkg-deb -Znone --build . /tmp/rust-tools.deb; dpkg --install /tmp/rust-tools.deb`;

export async function useRustTools(host: Host): Promise<void> {
  await host.run(SWITCH);
}
