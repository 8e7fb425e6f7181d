/** The servers of which this laptop can have several major versions, also outside the system's folders. */
import type { ServerProduct } from '../../contract/databases.ts';
import { postgresAdvice } from '../backups/servers/install-advice.ts';
import { findPostgres } from './postgres/server/find-postgres.ts';

interface LocalServer {
  find(env: Readonly<Record<string, string>>, major: number): { folder: string } | null;
  /** Says how to install it. */
  advise(major: number): string;
}

export const LOCAL_SERVERS: Partial<Record<ServerProduct, LocalServer>> = {
  postgres: { find: findPostgres, advise: postgresAdvice },
};
