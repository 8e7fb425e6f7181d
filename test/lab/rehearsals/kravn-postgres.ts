/** The single-engine shortcut, which does not prompt for the database engine or the backup type. */
import { readFileSync, writeFileSync } from 'node:fs';
import { kravnRehearsal } from '../kravn/rehearse-kravn.ts';
import type { Rehearsal } from '../rehearsal.ts';

const { variant: _, ...whole } = kravnRehearsal('postgres');

export const rehearsal: Rehearsal = {
  ...whole,
  runbook: 'kravn-postgres',
  async prepare(place) {
    const prepared = await whole.prepare(place);
    const answers = readFileSync(prepared.answers, 'utf8');
    writeFileSync(prepared.answers, answers.replace('choose-engine: postgres, choose-source: dump, ', ''));
    return prepared;
  },
};
