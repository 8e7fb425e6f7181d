/** A real Vault dev server on loopback. It comes from conda-forge, because Debian does not package it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { daemonRuns, labEnv, startDaemon, stopDaemon, until } from '../daemon.ts';
import { labPlace, unitFolder } from '../place.ts';
import type { LabPlace, LabUnit } from '../unit.ts';

const VERSION = '2.0.1';
const LISTEN = '127.0.0.1:18200';
export const VAULT_ADDR = `http://${LISTEN}`;

const prefixOf = ({ cache }: LabPlace): string => join(cache, `vault-${VERSION}`);
const keptProgram = (place: LabPlace): string => join(prefixOf(place), 'bin', 'vault');

export const unit: LabUnit = {
  name: 'vault',
  what: `Vault ${VERSION}, server and client`,
  fidelity: 'real',
  needs: [],
  missing: async () =>
    existsSync(keptProgram(labPlace())) || spawnSync('micromamba', ['--version']).status === 0
      ? null
      : 'Vault comes from conda-forge: install micromamba',
  async up(place) {
    if ((await unit.status(place)) !== null) return;
    if (!existsSync(keptProgram(place))) install(place);
    const folder = unitFolder(place, unit.name);
    const program = join(vaultFolder(place), 'vault');
    mkdirSync(vaultFolder(place), { recursive: true });
    copyFileSync(keptProgram(place), program);
    const token = randomBytes(16).toString('hex');
    writeFileSync(join(folder, 'root-token'), token, { mode: 0o600 });
    const argv = [program, 'server', '-dev', '-dev-no-store-token', `-dev-listen-address=${LISTEN}`];
    startDaemon({ folder, name: unit.name, argv, env: { VAULT_DEV_ROOT_TOKEN_ID: token } });
    try {
      await until('Vault has its store', async () => (await askVault(place, 'secret/config')) !== '', 90_000);
    } catch (error) {
      await unit.down(place);
      throw error;
    }
  },
  async down(place) {
    await stopDaemon(join(place.state, unit.name), unit.name);
    rmSync(join(place.state, unit.name), { recursive: true, force: true });
  },
  async status(place) {
    return daemonRuns(join(place.state, unit.name), unit.name) ? { address: VAULT_ADDR } : null;
  },
};

function install(place: LabPlace): void {
  const words = ['create', '--yes', '--override-channels', '--channel=conda-forge', `--prefix=${prefixOf(place)}`];
  execFileSync('micromamba', [...words, `vault=${VERSION}`], { env: labEnv(), stdio: 'pipe' });
}

/** Returns the folder to add to a run's PATH. */
export function vaultFolder(place: LabPlace): string {
  return join(place.state, unit.name, 'bin');
}

/** Calls the Vault API with the root token. Sends a POST if `body` is given. */
export async function askVault(place: LabPlace, path: string, body?: object): Promise<string> {
  const headers = { 'X-Vault-Token': readFileSync(join(place.state, unit.name, 'root-token'), 'utf8') };
  const writing = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(`${VAULT_ADDR}/v1/${path}`, { headers, ...writing });
  if (!response.ok) throw new Error(`Vault answers ${response.status} to ${path}`);
  return response.text();
}
