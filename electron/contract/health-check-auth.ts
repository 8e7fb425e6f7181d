/** How the request of a health check logs in. */
import { z } from 'zod';
import { Name } from './scalars.ts';

export const DEFAULT_TOKEN_HEADER = 'Authorization: Bearer';
export const TokenHeader = z
  .string()
  .regex(
    /^[A-Za-z][\w-]{0,60}(?:: [A-Za-z]{1,12})?$/u,
    'expected a header without the token, such as X-API-Key or "Authorization: Bearer"',
  );
export const LoginName = z.string().regex(/^[^\s:{}]{1,200}$/u, 'expected a user name without spaces or a colon');

/** Sends a secret of the system file as the end of a header, or as the password of basic authentication. */
export const HealthCheckAuth = z.union([
  z.strictObject({ secret: Name, header: TokenHeader }),
  z.strictObject({ secret: Name, user: LoginName }),
]);
export type HealthCheckAuth = z.infer<typeof HealthCheckAuth>;
