/** Requests a page with curl and reads the answer, for the health checks on the target and those from a client. */
import type { HealthCheckAuth } from '../../contract/health-check-auth.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { script } from '../databases/core/load-target.ts';
import { withToken } from '../runbooks/system-file/health-check-token.ts';

export const CONNECT_SECONDS = 5;
export const ANSWER_SECONDS = 20;

export const CURL = [
  'curl',
  '--disable',
  '--silent',
  '--show-error',
  '--globoff',
  '--noproxy',
  '*',
  '--connect-timeout',
  String(CONNECT_SECONDS),
  '--max-time',
  String(ANSWER_SECONDS),
];

const REQUEST = [scriptFile(new URL('./page-request.sh', import.meta.url))];

/** The command reads the trust anchors from stdin. */
export function pageCommand(url: string, options: readonly string[], auth?: HealthCheckAuth): string[] {
  const curl = [...CURL, ...options, '--write-out', '%{stderr}HTTP %{http_code}\\n', '--url', url];
  return script(REQUEST, ...withToken(curl, auth));
}

export interface PageAnswer {
  /** curl's own message. */
  error: string | undefined;
  /** Set if the page could only be read without verifying the certificate. */
  certificate: 'rejected' | 'expired' | undefined;
  status: number;
  page: string;
}

export function readPageAnswer(stdout: string, stderr: string): PageAnswer {
  const error = /curl: \(\d+\) (.{1,300})/u.exec(stderr)?.[1];
  const rejection = /certificate (?:has )?expired/iu.test(error ?? '') ? 'expired' : 'rejected';
  const certificate = /^certificate-not-verified$/mu.test(stderr) ? rejection : undefined;
  // Before version 7.63, which RHEL 8 does not have, curl appends the status to the page.
  const status = [...stderr.matchAll(/HTTP (\d{3})$/gmu)].at(-1) ?? /HTTP (\d{3})\n?$/u.exec(stdout.slice(-9));
  return { error, certificate, status: Number(status?.[1] ?? 0), page: stdout };
}

/** Returns null if the page is as expected. */
export function judgePageAnswer({ status, page }: PageAnswer, wanted: readonly number[], contains = ''): string | null {
  if (!wanted.includes(status)) return `The HTTP status is ${status}, not ${wanted.join(' or ')}.`;
  return page.includes(contains) ? null : `The page does not contain “${contains}”.`;
}
