/**
 * moto, an emulator of the AWS API, for the real `aws` command. A test file that uses this declares `@needs conda, aws`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { vi } from 'vitest';
import { installPrograms, programFolder } from './conda-programs.ts';
import { freePort } from './ssh-host.ts';

const PACKAGES = ['moto=5.1.22', 'flask', 'flask-cors'];

export interface Moto {
  url: string;
  /** Made-up credentials, so that `aws` never looks for real ones. */
  env: Record<string, string>;
  aws(...words: string[]): string;
  stop(): Promise<void>;
}

export async function startMoto(): Promise<Moto> {
  const PATH = await installPrograms(...PACKAGES);
  const port = await freePort();
  const program = join(programFolder(...PACKAGES), 'moto_server');
  const child = spawn(program, ['-H', '127.0.0.1', '-p', String(port)], { stdio: 'ignore', env: { PATH } });
  const exited = once(child, 'exit');
  const url = `http://127.0.0.1:${port}`;
  const answers = (): Promise<boolean> =>
    fetch(`${url}/moto-api/data.json`).then(
      ({ ok }) => ok,
      () => false,
    );
  await vi.waitUntil(answers, 60_000);
  const env = {
    AWS_ACCESS_KEY_ID: 'made-up',
    AWS_SECRET_ACCESS_KEY: 'made-up',
    AWS_DEFAULT_REGION: 'eu-west-1',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_MAX_ATTEMPTS: '1',
  };
  return {
    url,
    env,
    aws: (...words) =>
      execFileSync('aws', ['--endpoint-url', url, ...words], { env: { ...process.env, ...env } }).toString(),
    async stop() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
