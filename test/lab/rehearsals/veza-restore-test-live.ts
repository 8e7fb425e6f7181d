/** A live test must also remove its namespace, because it contains production data. */
import { join } from 'node:path';
import type { Rehearsal } from '../rehearsal.ts';
import { API_SERVER, labValues } from '../veza/sandbox.ts';
import { vezaOf } from '../veza/veza.ts';
import { rehearsal as rehearsed } from './veza-restore-test.ts';

export const rehearsal: Rehearsal = {
  ...rehearsed,
  variant: 'live',
  isLive: true,
  people: [{ name: 'Operator of the lab', roles: ['operator'], credentialEnv: 'LAB_OPERATOR' }],
  async prepare(place) {
    const { params, answers } = await rehearsed.prepare(place);
    const kubeconfig = join(vezaOf(place).kit, 'kubeconfig-test');
    return {
      answers,
      params: { ...params, ...labValues(place), kubeconfig, api_server: API_SERVER },
      options: ['--acknowledge-unsigned', 'This is the lab.', '--proceed-not-ready', 'This is the lab.'],
    };
  },
};
