/**
 * Screenshots for the manual, keyed by the test in test/e2e that takes them. `shots` maps a name in docs/pictures to a
 * name in the test's `folder` under screenshots/, which is usually named after the test. `isLong` marks tests that only
 * take them in the long run.
 * @type {Record<string, { isLong?: boolean, folder?: string, shots: Record<string, string> }>}
 */
export const PICTURES = {
  prove: {
    shots: {
      'restore-test': 'came-back-dark',
      'test-report': 'page-dark',
      'nightly-schedule': 'nightly-dark',
    },
  },
  'long-pause': { folder: 'home', shots: { 'overdue-tests': 'long-pause-dark' } },
  'server-proposal': { isLong: true, shots: { 'add-system': 'proposal-dark' } },
  rebuild: { isLong: true, shots: { home: 'checklist-dark', map: 'home-dark', comparison: 'comparison-dark' } },
  'start-screen': { shots: { 'start-recovery': 'proposed-dark' } },
  'nightly-run': {
    shots: { 'failed-step': 'failed-dark', 'incident-report': 'report-dark' },
  },
  'keys-sheets': { shots: { 'read-back': 'typo-dark', ceremony: 'ceremony-dark' } },
  editor: { folder: 'editor', shots: { import: 'step-dark' } },
  'plan-tabletop': { isLong: true, shots: { scenarios: 'exercises-dark' } },
  'tabletop-hold': { isLong: true, shots: { inject: 'inject' } },
};
