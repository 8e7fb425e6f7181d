/** Keeps a rebuild from sending its software, so that a test can see what happens beside it. */
import type { Host } from './host.ts';

/**
 * The plan of the software calls md5sum, so a stand-in for that waits.
 * @param until A shell condition on the target.
 */
export async function holdSoftware(target: Host, until: string): Promise<void> {
  const standIn = `#!/bin/sh
if grep -q plan-software /proc/$PPID/cmdline; then
  touch /run/software-waits
  until ${until}; do sleep 0.1; done </dev/null >/dev/null 2>&1
  mv "$0" /run/software-was-held
fi
exec /usr/bin/md5sum "$@"
`;
  await target.write('/usr/local/bin/md5sum', standIn, '755');
}
