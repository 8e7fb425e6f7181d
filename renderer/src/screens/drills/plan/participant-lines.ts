/** Parses and formats the participant list, which has one person per line, such as `Kim Lee, legal`. */
import type { Participant } from '../../../../../electron/contract/tabletop/plan.ts';
import { filledLines } from '../../../components/FormDialog.tsx';
import { INVITE } from './texts.ts';

/** A tab is also accepted as a separator, so that rows can be pasted from a spreadsheet. */
export function readParticipantLines(text: string): Participant[] {
  return filledLines(text).map((line) => {
    const [, name = '', role = ''] = /^([^,\t]*)[,\t]?(.*)$/su.exec(line) ?? [];
    return { name: name.trim(), role: role.replace(/\s+/gu, ' ').trim() || INVITE.noRole };
  });
}

export function writeParticipantLine({ name, role }: Pick<Participant, 'name' | 'role'>): string {
  const plain = name.replaceAll(',', '');
  return role === '' || role === INVITE.noRole ? plain : `${plain}, ${role}`;
}
