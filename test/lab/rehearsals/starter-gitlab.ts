import { gitlab } from '../starters/archives.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = { ...rehearseStarter(gitlab, 'rehearsal'), variant: 'synthetic backup' };
