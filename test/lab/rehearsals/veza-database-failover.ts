import { databaseFailover } from '../veza/rehearse-database-failover.ts';

export const rehearsal = databaseFailover('disk');
