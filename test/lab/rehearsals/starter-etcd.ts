import { etcd } from '../starters/snapshots.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = rehearseStarter(etcd, 'rehearsal');
