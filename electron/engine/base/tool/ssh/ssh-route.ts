/** Resolves an SSH destination with the user's configuration, without connecting. */
import { rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseHostAddress } from '../../../../contract/host-address.ts';
import { askProgram } from '../start-attached.ts';
import { writeClientConfig } from './client-config.ts';

export interface SshLogin {
  destination: string;
  options: readonly string[];
}

export const BEHIND_JUMP_HOST = 'it is behind a jump host';

/** A configuration can name its jump hosts in a circle. */
const MAX_JUMP_HOSTS = 8;

type Environment = Parameters<typeof askProgram>[1];

interface SshSettings {
  host: string;
  port: number;
  /** The destinations of ProxyJump. */
  jumps: string[];
  hasProxy: boolean;
}

/** Returns null if the configuration cannot be read. */
export async function readSshSettings(
  { destination, options }: SshLogin,
  env: Environment,
): Promise<SshSettings | null> {
  const folder = writeClientConfig(env['HOME'] ?? homedir(), []);
  const config = join(folder, 'config');
  const { status, stdout } = await askProgram(['ssh', '-G', '-F', config, ...options, '--', destination], env);
  await rm(folder, { recursive: true, force: true });
  const host = /^hostname (.+)/mu.exec(stdout)?.[1];
  if (status !== 0 || host === undefined) return null;
  return {
    host,
    port: Number(/^port (\d+)/mu.exec(stdout)?.[1]),
    jumps: /^proxyjump (?!none$)(.+)/mu.exec(stdout)?.[1]?.split(',') ?? [],
    hasProxy: /^proxy(?:jump|command) (?!none$)/mu.test(stdout),
  };
}

/** `obstacle` says why a direct connection may fail although the host is up. */
export async function findSshRoute(
  login: SshLogin,
  env: Environment,
): Promise<{ host: string; port: number } | { obstacle: string }> {
  const settings = await readSshSettings(login, env);
  if (settings === null) return { obstacle: 'its SSH configuration cannot be read' };
  return settings.hasProxy ? { obstacle: BEHIND_JUMP_HOST } : { host: settings.host, port: settings.port };
}

/** Returns their real names, from this laptop outwards. OpenSSH only follows the first one's own ProxyJump. */
export async function listJumpHosts({ jumps }: SshSettings, env: Environment): Promise<string[]> {
  const waiting = [...jumps];
  const hosts: string[] = [];
  for (let jump = waiting.pop(); jump !== undefined && hosts.length < MAX_JUMP_HOSTS; jump = waiting.pop()) {
    const destination = parseHostAddress(jump)?.host ?? jump;
    const settings = await readSshSettings({ destination, options: [] }, env);
    hosts.unshift(settings?.host ?? destination);
    if (waiting.length === 0) waiting.push(...(settings?.jumps ?? []));
  }
  return hosts;
}
