/** Reads the last log lines of a service on a rebuilt host. */
import { stripVTControlCharacters } from 'node:util';
import { COMPARISON_LIMITS } from '../../../../../contract/production-comparison.ts';
import type { ProductionHost } from '../../production-host.ts';
import type { Instance } from './instance.ts';
import { maskFoundSecrets } from '../../../../base/secrets/typed-secrets.ts';

/** The verb sends at most this many bytes. */
const LOG_BYTES = 200_000;

/** Masks before it shortens, because a part of a secret would no longer be recognised. */
export function maskedLines(log: string, mask: (text: string) => string): string[] {
  const known = mask(stripVTControlCharacters(log));
  // The snapshot does not list every secret.
  const masked = maskFoundSecrets(known, 'log');
  const lines = masked.split(/[\r\n]+/u).filter((line) => line.trim() !== '');
  return lines.slice(-COMPARISON_LIMITS.logLines).map((line) => line.slice(0, COMPARISON_LIMITS.text).toWellFormed());
}

export async function readLog(
  host: ProductionHost,
  instance: Instance,
  mask: (text: string) => string,
): Promise<string[]> {
  const { stdout } = await host.ask('log', [instance.id]);
  const text = stdout.toString();
  const completeLines = stdout.length < LOG_BYTES ? text : text.replace(/^[^\n]*/u, '');
  return maskedLines(`${completeLines}\n${instance.diagnosis}`, mask);
}
