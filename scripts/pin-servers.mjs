// `node scripts/pin-servers.mjs postgres` (or `mysql`) generates the table of packages that `kit add` accepts.
// Requires micromamba and network access.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT, say, stop } from './places.mjs';

const SERVERS = new Map([
  // The uuid-ossp extension needs libuuid, which the package does not declare.
  ['postgres', { series: ['13', '14', '15', '16', '17', '18'], versioned: ['postgresql'], further: ['libuuid'] }],
  ['mysql', { series: ['8.0', '8.4', '9.6'], versioned: ['mysql-server', 'mysql-client'], further: [] }],
]);
const name = process.argv[2] ?? '';
const server = SERVERS.get(name) ?? stop('specify a server: postgres or mysql');
/** Linux only. On macOS, a relocated binary must be re-signed, which `kit add` does not do. */
const PLATFORMS = { 'linux-x64': 'linux-64', 'linux-arm64': 'linux-aarch64' };
/** The oldest glibc that Node supports. */
const env = { ...process.env, CONDA_OVERRIDE_GLIBC: '2.28' };

function resolvePackages(subdir, series) {
  const where = ['-p', join(tmpdir(), 'never-made'), '--platform', subdir, '--override-channels', '-c', 'conda-forge'];
  const wanted = [...server.versioned.map((one) => `${one}=${series}`), ...server.further];
  const args = ['create', '--dry-run', '--json', '-y', ...where, ...wanted];
  const { error, status, stdout } = spawnSync('micromamba', args, { env, encoding: 'utf8' });
  if (error !== undefined) stop(`failed to start micromamba: ${error.message}`);
  return status === 0 ? JSON.parse(stdout).actions.LINK : [];
}

const table = {};
for (const [platform, subdir] of Object.entries(PLATFORMS)) {
  const rows = new Map();
  for (const series of server.series) {
    const packages = resolvePackages(subdir, series);
    say(`${platform}, ${name} ${series}: ${packages.length} packages`);
    for (const { subdir: folder, fn, size, sha256 } of packages) {
      if (!fn.endsWith('.conda')) stop(`the format of ${fn} is not supported by kit add`);
      const row = `${folder}/${fn} ${size} ${sha256}`;
      rows.set(row, [...(rows.get(row) ?? []), series]);
    }
  }
  if (rows.size > 0) table[platform] = [...rows].map(([row, all]) => `${row} ${all.join(',')}`).sort();
}
if (Object.keys(table).length === 0) stop('no packages could be resolved, so the table was not updated');
writeFileSync(
  join(ROOT, `electron/engine/backups/servers/${name}-packages.json`),
  `${JSON.stringify(table, null, 2)}\n`,
);
