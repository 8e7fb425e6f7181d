/** The choices that a rebuild offers at a confirmation. Each sets a parameter of the run, so an answers file can too. */
import type { RunCommand, RunView } from './run.ts';

export const REVERT_ALL = 'all';
export const OLD_HOST_KEYS = 'old';
export const RENEW_DUE = 'due';
export const ANNOUNCE_HOST_KEY =
  'Announce the new SSH host key to everyone who uses SSH or SFTP. To show it, run on the server: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub';

export interface RebuildOffer {
  run: string;
  /** Selects it in the terminal. */
  key: string;
  label: string;
  isTaken: boolean;
  /** Takes the offer, or withdraws it if it is taken. */
  toggle: RunCommand;
}

const KEYS = { revert: 'a', host_keys: 'k', renew: 'r' } as const;

function offerOf({ id, values }: RunView, name: keyof typeof KEYS, value: string, label: string): RebuildOffer[] {
  const param = values.find((one) => one.name === name);
  if (param === undefined) return [];
  const isTaken = param.value === value;
  const reason = isTaken ? `Withdrawn: ${label}` : label;
  const toggle: RunCommand = { do: 'change', name, value: isTaken ? '' : value, reason, step: null, repeat: [] };
  return [{ run: id, key: KEYS[name], label, isTaken, toggle }];
}

export function listReviewOffers(view: RunView): RebuildOffer[] {
  if (!view.steps.some(({ captures }) => captures['can_revert'] === 'true')) return [];
  return offerOf(view, 'revert', REVERT_ALL, 'Use the accepted version of the changed keys, start files and programs');
}

/** A renewal cannot be withdrawn, so the offer ends when it is taken. */
function listRenewalOffers(view: RunView): RebuildOffer[] {
  const jobs = view.steps.map(({ captures }) => captures['renewal_jobs']).find(Boolean);
  if (jobs === undefined) return [];
  return offerOf(view, 'renew', RENEW_DUE, `A certificate has expired, or will soon. Renew it now with ${jobs}`);
}

export function listCutoverOffers(runs: readonly RunView[]): RebuildOffer[] {
  const label = "Use production's SSH host keys, so that SSH and SFTP clients keep trusting the server";
  const ofHostKeys = runs
    .filter(({ rebuild }) => rebuild?.handover?.has_host_keys === true)
    .flatMap((view) => offerOf(view, 'host_keys', OLD_HOST_KEYS, label));
  return [...runs.flatMap(listRenewalOffers), ...ofHostKeys];
}
