import { vaultwarden } from '../starters/archives.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = { ...rehearseStarter(vaultwarden, 'rehearsal'), variant: 'synthetic backup' };
