/** UI strings for entering and verifying share sheets. */
export const SHEET = {
  line: (label: string, last: string) => `Line ${label} of ${last}, with its checksum`,
  share: 'Share',
  add: (isLast: boolean) => (isLast ? 'Add sheet' : 'Next line'),
  show: 'Show what I type',
  restart: 'Start over',
  choose: 'Select photos or files…',
  hint: 'Press Enter after each line, or paste the sheet. A photo contains the share: keep it out of the cloud, and delete it afterwards.',
  accepted: (label: string) => `Line ${label} is valid.`,
  typo: (label: string) => `Line ${label} does not match its checksum. Correct it, including the Check column.`,
  repeated: (label: string) => `You have already entered that line. Type line ${label}.`,
  busy: 'Reading…',
  retry: 'Enter the sheet again, or use another one.',
  added: (labels: readonly string[], threshold: number) =>
    `${labels.length} of ${threshold} added${labels.length === 0 ? '' : `: ${labels.join(', ')}`}`,
  clear: 'Remove all',
};

export const VERIFY_SHEET = {
  open: 'Verify a sheet…',
  title: 'Verify a share sheet',
  lead: (title: string) => `Enter any sheet of “${title}”. Blackstart detects its number, and records only the result.`,
  matches: (x: number, custodian: string | undefined) =>
    `Sheet ${x}${custodian === undefined ? '' : ` (${custodian})`} is verified.`,
  done: 'Done',
};
