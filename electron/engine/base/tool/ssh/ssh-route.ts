/** Resolves an SSH destination with the user's configuration, without connecting. */
import { rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { askProgram } from '../start-attached.ts';
import { writeClientConfig } from './client-config.ts';

export interface SshLogin {
  destination: string;
  options: readonly string[];
}

export const BEHIND_JUMP_HOST = 'it is behind a jump host';

/** `obstacle` says why a direct connection may fail although the host is up. */
export async function findSshRoute(
  { destination, options }: SshLogin,
  env: Parameters<typeof askProgram>[1],
): Promise<{ host: string; port: number } | { obstacle: string }> {
  const folder = writeClientConfig(env['HOME'] ?? homedir(), []);
  const config = join(folder, 'config');
  const { status, stdout } = await askProgram(['ssh', '-G', '-F', config, ...options, '--', destination], env);
  await rm(folder, { recursive: true, force: true });
  const host = /^hostname (.+)/mu.exec(stdout)?.[1];
  if (status !== 0 || host === undefined) return { obstacle: 'its SSH configuration cannot be read' };
  if (/^proxy(?:jump|command) (?!none$)/mu.test(stdout)) return { obstacle: BEHIND_JUMP_HOST };
  return { host, port: Number(/^port (\d+)/mu.exec(stdout)?.[1]) };
}
