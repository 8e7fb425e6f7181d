/** The primary fails. A real standby is promoted, the backend switches to it, and a new standby streams from it. */
import { ticked, typed, writeAnswers } from '../answers.ts';
import { kubectl } from '../kubernetes/cluster.ts';
import { ensurePackages } from '../packages.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { NAMESPACE } from './repository.ts';
import { sandbox } from './sandbox.ts';
import { breakPrimary, countUsers, DEAD_NODE, losePrimaryNode, startVezaPair } from './standby.ts';
import { endVeza, healthy, USERS } from './veza.ts';

export function databaseFailover(lost: 'disk' | 'node'): Rehearsal {
  return {
    runbook: 'veza-database-failover',
    ...(lost === 'node' ? { variant: 'node down' } : {}),
    units: ['cluster-dns'],
    programs: { kubectl: 'real', sed: 'real', jq: 'real' },
    async prepare(place) {
      ensurePackages(['jq']);
      await startVezaPair(place);
      const outageAt = await breakPrimary(place);
      if (lost === 'node') await losePrimaryNode(place);
      return {
        outageAt,
        params: { users_min: String(USERS), primary_pod: 'postgres-0' },
        system: sandbox(place),
        answers: writeAnswers(place, {
          decisions: { 'longer-than-an-hour': 'no' },
          confirmations: {
            ...(lost === 'node' ? { 'node-is-off': { note: 'It has no kubelet.' } } : {}),
            'writes-arrive': { note: 'The lab has no users; the count shows it.', checklist: ticked(2) },
            'backups-follow': { note: 'The lab has no backup job.' },
          },
          point_of_no_return: typed('fence-primary', 'promote', 'start-standby'),
        }),
      };
    },
    async check(place) {
      const kept = kubectl(place, ['-n', NAMESPACE, 'get', 'secret/veza-secrets', '--output=jsonpath={.data.other}']);
      return [
        ...(countUsers(place) === String(USERS) ? [] : [`${countUsers(place)} users are there, not ${USERS}`]),
        ...((await healthy()) ? [] : ['the backend is not well']),
        ...(Buffer.from(kept, 'base64').toString() === 'keep-me' ? [] : ['another key of the Secret was lost']),
      ];
    },
    async finish(place) {
      kubectl(place, ['delete', 'node', DEAD_NODE, '--ignore-not-found']);
      await endVeza(place);
    },
  };
}
