import { TALKED_THROUGH_HINT } from '../../../../../electron/contract/run/walk.ts';

export const WALK = {
  note: 'What did you notice?',
  actionItem: 'Make this an action item',
  hint: `The clock runs until you answer. ${TALKED_THROUGH_HINT}`,
  needNote: 'Write the note for the action item.',
  noteTooLong: (limit: number) => `Shorten the note to ${limit} characters.`,
  projector: 'Open projector',
};

export const DATA_TIME = {
  open: 'State data time…',
  dialog: { title: 'Time of the restored data', label: 'Record' },
  introduction:
    'Enter the time of the latest data that you have restored. The report shows it as stated, not measured.',
  field: { label: 'Data restored as of', hint: 'For example "2 h ago", or 2027-01-08 02:00 UTC' },
  needTime: 'Enter a time.',
};
