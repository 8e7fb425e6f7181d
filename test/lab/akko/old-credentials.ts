/**
 * Credentials that are in every backup and that an attacker may know: the enabled account with its old password, and an
 * old client secret.
 */
import { applyObjects } from '../kubernetes/cluster.ts';
import { NAMESPACE, POD, sql, type Akko } from './akko.ts';
import { SUSPECT } from './compromise.ts';

const OLD_SECRET = 'known-to-the-attacker';

/** Uses Keycloak's table and column names. A second realm has a user with the same name. */
export function addOldCredentials(akko: Akko): void {
  sql(
    akko,
    `SET ROLE keycloak; UPDATE realm SET name = 'akko' WHERE id = 0;
    CREATE TABLE user_entity (id text, username text, realm_id int, enabled bool DEFAULT true, not_before int DEFAULT 0);
    INSERT INTO user_entity VALUES ('admin', '${SUSPECT}', 0), ('analyst', 'analyst', 0), ('namesake', '${SUSPECT}', 1);
    CREATE TABLE credential AS SELECT id AS user_id, 'password' AS type, 0::bigint AS created_date FROM user_entity;`,
    'keycloak',
  );
  const metadata = { name: 'akko-client', namespace: NAMESPACE };
  applyObjects(akko.place, [{ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { secret: OLD_SECRET } }]);
}

const ask = (query: string): string =>
  `"$(kubectl --namespace ${NAMESPACE} exec ${POD} -- psql -X -At --username=postgres --dbname=keycloak --command="${query}")"`;

/** Extra lines for the post-deployment tests. */
export const OLD_CREDENTIALS_ARE_USELESS = [
  `check "suspended accounts" ${ask('SELECT id FROM user_entity WHERE NOT enabled')} admin`,
  `check "new passwords" ${ask('SELECT user_id FROM credential WHERE created_date > 0')} admin`,
  `check "old secrets" "$(kubectl --namespace ${NAMESPACE} get secret akko-client --output=json | jq '.data.secret | @base64d == "${OLD_SECRET}"')" false`,
];
