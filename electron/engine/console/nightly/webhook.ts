/** A webhook's address is its password: it comes from a file, and no message holds any part of it. */
import { EngineError } from '../../../contract/errors.ts';
import { networkVariablesOf } from '../../../contract/network-environment.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import type { SystemHost } from './run-system-program.ts';

const TIMEOUT_MS = 20_000;

export function readWebhookAddress(file: string): URL {
  // The reader's own errors name the file, and people give the address in its place.
  const text = attempt(() => readTextFile(file, { largest: 8192 }).text.trim());
  const address = text === null || /\s/u.test(text) ? null : attempt(() => new URL(text));
  if (address !== null && ['https:', 'http:'].includes(address.protocol)) return address;
  throw new EngineError(
    'refused',
    text === null ? 'The file of the webhook cannot be read.' : 'The file of the webhook contains no web address.',
    { hint: 'The address is a secret. Save it as the only line of a file, and name that file with --webhook-file.' },
  );
}

/** Redirects are not followed. @returns null when it was accepted, else why not */
export async function postWebhook(address: URL, body: string, env: SystemHost['env']): Promise<string | null> {
  const { Agent, request } = address.protocol === 'https:' ? await import('node:https') : await import('node:http');
  return new Promise<string | null>((resolve, reject) => {
    const options = {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'user-agent': 'Blackstart' },
      agent: new Agent({ proxyEnv: networkVariablesOf(env) }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    request(address, options, (response) => {
      const status = response.statusCode ?? 0;
      resolve(status >= 200 && status < 300 ? null : `The webhook answered with HTTP status ${status}.`);
      response.destroy();
    })
      .on('error', reject)
      .end(body);
  }).catch((thrown: unknown) => `The webhook did not answer (${errorCode(thrown).replace('ABORT_ERR', 'timeout')}).`);
}
