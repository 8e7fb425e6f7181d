/** A real Vault with Raft storage, from conda-forge. A test file that uses this declares `@needs conda`. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { installPrograms, programFolder } from './conda-programs.ts';
import { freePort } from './ssh-host.ts';

const PACKAGE = 'vault=2.0.1';

export const VaultKeys = z.object({ unseal_keys_b64: z.array(z.string()), root_token: z.string() });

export async function installVault(): Promise<string> {
  await installPrograms(PACKAGE);
  return join(programFolder(PACKAGE), 'vault');
}

/** @param seal A `seal` block. Without it, Vault has unseal keys. */
export const vaultConfig = (data: string, address: string, port: number, clusterPort: number, seal = ''): string => `
storage "raft" {
  path = "${data}"
  node_id = "one"
  performance_multiplier = 1
}
listener "tcp" {
  address = "${address}:${port}"
  cluster_address = "127.0.0.1:${clusterPort}"
  tls_disable = true
}
api_addr = "http://127.0.0.1:${port}"
cluster_addr = "http://127.0.0.1:${clusterPort}"
disable_mlock = true
${seal}`;

export interface VaultServer {
  port: number;
  /** Has the address and the root token. */
  env: Record<string, string>;
  /** Three of the five unseal it. They are recovery keys if it has an outside seal. */
  shares: string[];
  ask(...words: string[]): string;
  /** Calls the API, which is faster than the client. */
  post(path: string, body?: object): Promise<unknown>;
  rekey(): Promise<void>;
  saveSnapshot(file: string): string;
  stop(): Promise<void>;
}

/** @param isEmpty Leaves the server uninitialised, as after an installation. */
export async function startVault(folder: string, seal = '', isEmpty = false): Promise<VaultServer> {
  const program = await installVault();
  const port = await freePort();
  const data = join(folder, 'raft');
  mkdirSync(data, { recursive: true });
  writeFileSync(join(folder, 'vault.hcl'), vaultConfig(data, '127.0.0.1', port, await freePort(), seal));
  const child = spawn(program, ['server', `-config=${join(folder, 'vault.hcl')}`], {
    stdio: 'ignore',
    env: { HOME: folder },
  });
  const exited = once(child, 'exit');
  const url = `http://127.0.0.1:${port}`;
  const env = {
    PATH: `${programFolder(PACKAGE)}:${process.env['PATH']}`,
    HOME: folder,
    VAULT_ADDR: url,
    VAULT_TOKEN: '',
  };
  const statusOf = (path: string): Promise<number> =>
    fetch(`${url}/v1/${path}`).then(
      ({ status }) => status,
      () => 0,
    );
  const waitFor = async (path: string): Promise<void> => {
    const signal = AbortSignal.timeout(60_000);
    while ((await statusOf(path)) !== 200) await sleep(50, undefined, { signal });
  };

  const server: VaultServer = {
    port,
    env,
    shares: [],
    ask: (...words) => execFileSync(program, words, { env, stdio: 'pipe' }).toString(),
    async post(path, body = {}) {
      const request = { method: 'POST', headers: { 'X-Vault-Token': env.VAULT_TOKEN }, body: JSON.stringify(body) };
      const response = await fetch(`${url}/v1/${path}`, request);
      const text = await response.text();
      if (!response.ok) throw new Error(`Vault answers ${response.status} to ${path}: ${text}`);
      return JSON.parse(text || '{}');
    },
    async rekey() {
      const started = await server.post('sys/rekey/init', { secret_shares: 5, secret_threshold: 3 });
      const { nonce } = z.object({ nonce: z.string() }).parse(started);
      let last: unknown;
      for (const key of server.shares.slice(0, 3)) last = await server.post('sys/rekey/update', { key, nonce });
      server.shares = z.object({ keys_base64: z.array(z.string()) }).parse(last).keys_base64;
    },
    saveSnapshot(file) {
      server.ask('operator', 'raft', 'snapshot', 'save', file);
      return file;
    },
    async stop() {
      child.kill('SIGKILL');
      await exited;
    },
  };
  try {
    await waitFor('sys/seal-status');
    if (isEmpty) return server;
    const kind = seal === '' ? 'secret' : 'recovery';
    const Started = z.object({
      keys_base64: z.array(z.string()).nullish(),
      recovery_keys_base64: z.array(z.string()).nullish(),
      root_token: z.string(),
    });
    const keys = Started.parse(await server.post('sys/init', { [`${kind}_shares`]: 5, [`${kind}_threshold`]: 3 }));
    env.VAULT_TOKEN = keys.root_token;
    server.shares = keys.recovery_keys_base64 ?? keys.keys_base64 ?? [];
    for (const key of seal === '' ? server.shares.slice(0, 3) : []) await server.post('sys/unseal', { key });
    await waitFor('sys/health');
    return server;
  } catch (thrown) {
    await server.stop();
    throw thrown;
  }
}

/** Returns the folder, which has one file for each share. */
export function writeShares(folder: string, shares: readonly string[]): string {
  mkdirSync(folder, { recursive: true });
  for (const [index, share] of shares.entries()) writeFileSync(join(folder, `${index + 1}.txt`), `${share}\n`);
  return folder;
}
