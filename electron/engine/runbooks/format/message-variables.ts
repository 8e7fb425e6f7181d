/** The built-in variables that a message template can use. A run supplies their values. */
export const MESSAGE_VARIABLES = [
  'title',
  'system',
  'scenario',
  'severity',
  'status',
  'impact',
  'eta',
  'progress',
  'next_update',
  'forecast',
  'outage_at',
  'declared_at',
  'elapsed',
  'phase',
  'step',
  'operator',
  'back',
  'rpo',
  'audience',
  'rto',
  'rto_left',
  'mode',
  'now',
] as const;

export type MessageVariable = (typeof MESSAGE_VARIABLES)[number];
