/** Recognises the objects from which operators create databases. */

/** The custom resources of database operators, as KIND API_VERSION. */
const OPERATORS: readonly { resource: RegExp; operator: string; family: string }[] = [
  { resource: /^Cluster postgresql\.(?:cnpg|k8s\.enterprisedb)\.io/u, operator: 'CloudNativePG', family: 'PostgreSQL' },
  { resource: /^postgresql acid\.zalan\.do/u, operator: 'Zalando Postgres Operator', family: 'PostgreSQL' },
  { resource: /^PostgresCluster /u, operator: 'Crunchy PGO', family: 'PostgreSQL' },
  { resource: /^SGCluster /u, operator: 'StackGres', family: 'PostgreSQL' },
  { resource: /^PerconaPGCluster /u, operator: 'Percona Operator', family: 'PostgreSQL' },
  { resource: /^Percona(?:XtraDBCluster|ServerMySQL) /u, operator: 'Percona Operator', family: 'MySQL' },
  { resource: /^PerconaServerMongoDB /u, operator: 'Percona Operator', family: 'MongoDB' },
  { resource: /^MariaDB /u, operator: 'MariaDB Operator', family: 'MySQL' },
  { resource: /^InnoDBCluster /u, operator: 'MySQL Operator', family: 'MySQL' },
  { resource: /^MongoDBCommunity /u, operator: 'MongoDB Operator', family: 'MongoDB' },
];

export const operatorOf = (apiVersion: string, kind: string): { operator: string; family: string } | null =>
  OPERATORS.find(({ resource }) => resource.test(`${kind} ${apiVersion}`)) ?? null;
