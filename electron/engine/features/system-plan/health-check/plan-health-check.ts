/** Converts between the health check in a system file and the settings that a person edits. */
import type { AddSettings } from '../../../../contract/add-system.ts';
import { mainCheckOf } from '../../../../contract/health-checks.ts';
import type { HealthCheck } from '../../../../contract/application.ts';
import { type CheckSettings, checkSettingsOf, isSameCheck, NO_CHECK } from '../../../../contract/check-settings.ts';
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { escapeTemplate } from '../../../base/shell/template.ts';
import { authOf } from '../../../runbooks/system-file/health-check-token.ts';
import { serverOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { RebuildTargets } from '../rebuild-targets.ts';
import type { SystemPlan } from '../system-plan.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import type { SecretSpec } from '../../../../contract/front-matter.ts';

/** A database file is left out, because a new server need not have a client for it. */
export function listSqlDatabases(deployment: Deployment): DataItem[] {
  return deployment.data.filter((item) => {
    const server = item.kind === 'database' ? serverOf(deployment, item) : undefined;
    return server !== undefined && engineOfServer(server).sql !== undefined;
  });
}

export function mainSettingsOf(system: Pick<SystemFile, 'works'> | undefined): CheckSettings {
  const main = mainCheckOf(system);
  return main === undefined ? NO_CHECK : checkSettingsOf(main);
}

interface Request {
  settings: AddSettings;
  deployment: Deployment;
}

/** Also adds the secret or the target that the check names to the plan. */
export function planHealthCheck(
  plan: SystemPlan,
  { settings, deployment }: Request,
  host: string,
): HealthCheck | undefined {
  const own = mainCheckOf(plan.existing);
  const contains = escapeTemplate(settings.text) || undefined;
  const expect = contains === undefined ? undefined : { contains };
  const unverified = contains !== undefined && settings.accepts_unverified_text ? { unverified: true } : {};
  if (own !== undefined && isSameCheck(checkSettingsOf(own), settings))
    return 'http' in own ? { ...own, ...unverified } : own;
  switch (settings.check) {
    case 'none':
      return own;
    case 'page': {
      const auth =
        settings.auth === null ? undefined : { ...settings.auth, secret: authOf(own)?.secret ?? addToken(plan) };
      return { http: escapeTemplate(settings.url), contains, ...unverified, auth };
    }
    case 'command':
      return { run: ['sh', '-c', escapeTemplate(settings.command)], on: host, expect };
    case 'query': {
      const item = listSqlDatabases(deployment).find(({ id }) => [id, ''].includes(settings.query_database));
      if (item === undefined) throw new Error('A query was planned without a database.');
      const targets = new RebuildTargets(deployment, host, { ...plan.existing?.places, ...plan.entries.places });
      const on = targets.ofItem(item);
      Object.assign(plan.entries.places, targets.added);
      return { sql: escapeTemplate(settings.query), on, expect: expect ?? { min: 1 } };
    }
  }
}

export const TOKEN_SECRET = 'health_check_token';

export const tokenSpecOf = (system: string): SecretSpec => ({
  sources: [{ keychain: `health-check/${system}` }, 'prompt'],
  prompt: 'Token or password of the health check',
});

const addToken = (plan: SystemPlan): string => plan.share('secrets', TOKEN_SECRET, tokenSpecOf(plan.system));
