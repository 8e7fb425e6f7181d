/** The choices that a rebuild offers at a confirmation. Each sets a parameter of the run, so an answers file can too. */
import type { RunCommand, RunView } from './run.ts';

export const REVERT_ALL = 'all';
export const OLD_HOST_KEYS = 'old';
export const ANNOUNCE_HOST_KEY =
  'Announce the new SSH host key to everyone who uses SSH or SFTP. To show it, run on the server: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub';

export interface RebuildOffer {
  run: string;
  label: string;
  isTaken: boolean;
  /** Takes the offer, or withdraws it if it is taken. */
  toggle: RunCommand;
}

function offerOf({ id, values }: RunView, name: string, value: string, label: string): RebuildOffer[] {
  const param = values.find((one) => one.name === name);
  if (param === undefined) return [];
  const isTaken = param.value === value;
  const reason = isTaken ? `Withdrawn: ${label}` : label;
  const toggle: RunCommand = { do: 'change', name, value: isTaken ? '' : value, reason, step: null, repeat: [] };
  return [{ run: id, label, isTaken, toggle }];
}

export function listReviewOffers(view: RunView): RebuildOffer[] {
  if (!view.steps.some(({ captures }) => captures['can_revert'] === 'true')) return [];
  return offerOf(view, 'revert', REVERT_ALL, 'Use the accepted version of the changed keys, start files and programs');
}

export function listCutoverOffers(runs: readonly RunView[]): RebuildOffer[] {
  const label = "Use production's SSH host keys, so that SSH and SFTP clients keep trusting the server";
  return runs
    .filter(({ rebuild }) => rebuild?.handover?.has_host_keys === true)
    .flatMap((view) => offerOf(view, 'host_keys', OLD_HOST_KEYS, label));
}
