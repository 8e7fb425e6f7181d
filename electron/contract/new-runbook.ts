/** The five questions for creating a first runbook in the terminal. */
export const NEW_RUNBOOK_QUESTIONS = [
  { name: 'what', question: 'What do you want to recover?', example: 'the wiki' },
  { name: 'backup', question: 'Where is its backup?', example: '/mnt/nas/wiki' },
  { name: 'onto', question: 'Where will you restore it?', example: 'the spare server db2' },
  {
    name: 'works',
    question: 'How will you check that it works?',
    example: 'I can log in, or https://wiki.example/health',
  },
  { name: 'tell', question: 'Who should be notified?', example: 'the support team' },
] as const;

export type NewRunbookAnswers = Record<(typeof NEW_RUNBOOK_QUESTIONS)[number]['name'], string>;

export const NO_ANSWERS: NewRunbookAnswers = { what: '', backup: '', onto: '', works: '', tell: '' };
