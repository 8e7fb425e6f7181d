/** A manual plan in the form that the editor writes. Its live commands fail, so a test notices if one runs. */
export const LEDGER_FRONT = `targets: { rto: 3h, rpo: 24h }
drills: [{ kind: rehearsal, title: Quarterly rehearsal, every: 3mo }]
roles: { cto: { approves: true } }
pace: lines`;

const step = (title: string, prose: string, fields: string): string =>
  `### ${title}\n\n${prose}\n\n\`\`\`yaml step\n${fields}\n\`\`\`\n\n`;

export const LEDGER_STEPS = [
  step(
    'Declare the incident',
    'Open the incident channel, and name a **commander**.',
    'id: declare\nkind: manual\nconfirm: Declare the incident\nrole: On-call engineer\nbudget: 5m',
  ),
  step('Agree to the restore', 'The CTO agrees.', 'id: agree\nkind: approve\nby: [cto]\nrole: CTO\nbudget: 10m'),
  step(
    'Select the target',
    'Use the standby region if the primary one is down.',
    'id: select\nkind: decide\nquestion: Which region?\nas: region\noptions: { primary: { label: Primary }, standby: { label: Standby } }',
  ),
  step(
    'Restore the database',
    'Restore the latest backup.',
    'id: restore\nkind: run\nrun: ["false", restore, ledger-db]\nmodes: { rehearsal: simulate }\nrole: DBA\nbudget: 45m',
  ),
  step(
    'Tell the regulator',
    'The regulator must be told within one hour.',
    'id: tell\nkind: notify\naudience: regulator\nrole: Compliance officer\nbudget: 10m',
  ),
  step(
    'Open yesterday’s invoices',
    'Sign in, and open an invoice.',
    'id: invoices\nkind: manual\nconfirm: The invoices open\nis_health_check: true\nbudget: 5m',
  ),
  '## Communications\n\n```yaml audience\nid: regulator\ntitle: Regulator\nchannels: [phone]\nwithin: 1h\ntemplate: The ledger is down.\n```\n',
].join('');
