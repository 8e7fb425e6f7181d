import { vi } from 'vitest';
import { freePort, type SshLab } from './ssh-host.ts';

/** Serves the repositories in a folder to the user "backup", until the lab is closed. Returns its `rest:` address. */
export async function serveRest(lab: SshLab, folder: string, password: string): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`;
  lab.start(
    'rclone',
    'serve',
    'restic',
    '--config=',
    `--addr=${address}`,
    '--user=backup',
    `--pass=${password}`,
    folder,
  );
  await vi.waitFor(() => fetch(`http://${address}/`, { method: 'HEAD' }), 20_000);
  return `rest:http://${address}`;
}
