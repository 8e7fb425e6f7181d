import { expect, it } from 'vitest';
import { neededPrograms } from '../../../../electron/engine/runbooks/format/needed-programs.ts';

it.each([
  [['pg_restore', '--list', 'x'], ['pg_restore']],
  [
    ['sudo', '-u', 'postgres', 'createdb', 'wiki'],
    ['sudo', 'createdb'],
  ],
  [
    ['env', 'LANG=C', '/opt/tool', 'run'],
    ['env', '/opt/tool'],
  ],
  [
    ['bash', '-c', 'set -e; cd /srv && zstdcat wiki.zst | psql -d "wiki; or not" > log 2>&1'],
    ['bash', 'zstdcat', 'psql'],
  ],
  [
    ['sh', '-c', 'PGDATABASE=wiki vacuumdb'],
    ['sh', 'vacuumdb'],
  ],
  [['sh', '-c', 'for name in a b; do restore-one "$name"; done'], ['sh']], // The programs cannot be determined statically.
  [['sh', '-c', 'echo "$(date) done"; $TOOL x'], ['sh']],
  [
    ['sh', '-c', `sh -c 'date'; sudo "my tool"`],
    ['sh', 'sh', 'sudo'],
  ],
  [
    ['sh', '-c', 'cd "$1/$2"; shift 2; exec "$@"', 'sh', 'shop', 'web', 'docker', 'ps'],
    ['sh', 'docker'],
  ],
  [['ssh', 'db1', 'systemctl', 'restart', 'postgresql'], ['ssh']],
  [['kubectl', 'exec', 'db-0', '--', 'psql'], ['kubectl']],
])('of %j this laptop needs %j', (argv, programs) => {
  expect(neededPrograms(argv)).toEqual(programs);
});
