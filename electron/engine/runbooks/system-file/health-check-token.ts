/** Adds a stored token to the request of a health check. */
import type { HealthCheck } from '../../../contract/application.ts';
import type { EnvValue } from '../../../contract/step.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { script } from '../../databases/core/load-target.ts';
import type { HealthCheckAuth } from '../../../contract/health-check-auth.ts';

const SEND_TOKEN = [scriptFile(new URL('./send-token.sh', import.meta.url))];

export const authOf = (works: HealthCheck | undefined): HealthCheckAuth | undefined =>
  works !== undefined && 'http' in works ? works.auth : undefined;

/** The command needs the variables of `tokenEnv`. */
export function withToken(curl: string[], auth: HealthCheckAuth | undefined): string[] {
  if (auth === undefined) return curl;
  if ('user' in auth) return script(SEND_TOKEN, 'user', `${auth.user}:`, ...curl);
  const start = auth.header.includes(':') ? auth.header : `${auth.header}:`;
  return script(SEND_TOKEN, 'header', `${start} `, ...curl);
}

export const tokenEnv = (auth: HealthCheckAuth | undefined): Record<string, EnvValue> =>
  auth === undefined ? {} : { HEALTH_CHECK_TOKEN: { secret: auth.secret } };
