/** The names of the time sources in the evidence of a clock check. */

/** This name is stored in check results, so it cannot change. Use `timeSourceName` to display it. */
export const AUDIT_LOG_SOURCE = 'the last entry of the record';

/** The audit log uses the system clock, so it is not an independent source. Stored results may use either name. */
export function isAuditLogSource(name: string): boolean {
  return name === AUDIT_LOG_SOURCE || name === 'the record since it was written';
}

export function timeSourceName(stored: string): string {
  return isAuditLogSource(stored) ? 'the last audit log entry' : stored;
}
