import { describe, expect, it } from 'vitest';
import { judgePasswords } from '../../../../electron/engine/snapshots/checks/data/judge-data.ts';
import { MYSQL_LOGINS } from '../../../../electron/engine/databases/mysql/logins.ts';
import { POSTGRES_LOGINS } from '../../../../electron/engine/databases/postgres/logins.ts';
import { CheckedSystem } from '../../../support/checked-system.ts';
import { sampleFile, sampleImage, sampleReading, sampleWorkload } from '../../../support/snapshots.ts';

const PASSWORD = 'correct horse';
const NATIVE = '*0E8F21E4240F5AD5A07D088F9C93890D13D78A4E';

describe('a password hash', () => {
  it.each([
    [
      'SCRAM in PostgreSQL 15',
      'SCRAM-SHA-256$4096:M6ZMb3HujE7YFDb3Ydq1iQ==$4dsgzawvGMyzytk3ipRjLegEGf6InVo7/vap8lo1HEE=:BURfcxa/ra1Zz1aiKZ63RPF1pX43+Xp+4AUm8zCdiC4=',
      PASSWORD,
    ],
    ['MD5 in PostgreSQL 15', 'md54bd56cf1b88334de2d7bd103d7397776', PASSWORD],
    ['mysql_native_password in MariaDB 10.11', NATIVE, PASSWORD],
    [
      'caching_sha2_password in MySQL 9.6',
      '244124303041247C01124E0F61672D4A63596F41735515675B2A1257574D2E654142702F2E70516232633635674443746972563154462F306C54784B504E506D4A5952485236',
      PASSWORD,
    ],
    [
      'the same with a long password',
      '244124303041240B6E380B6F3615331E050F043C0656587C686A102E4C554C4465492E51634545472F322F71537747474C5470384433757759775868767733416F5743727634',
      'a password that is longer than thirty-two bytes: é',
    ],
  ])('supports %s', async (title, written, password) => {
    const logins = title.includes('PostgreSQL') ? POSTGRES_LOGINS : MYSQL_LOGINS;
    const hash = written.startsWith('24') ? Buffer.from(written, 'hex').toString('latin1') : written;
    expect([await logins.fits(hash, 'shop', password), await logins.fits(hash, 'shop', `${password}!`)]).toEqual([
      true,
      false,
    ]);
  });

  it.each(['SCRAM-SHA-256$2000000000:c2FsdA==$a2V5:a2V5', 'ZIgUREUg5PVgQ6LskhXmO+eZLS0nC8be6HPjYWR4YJY'])(
    'is inconclusive for %s',
    async (hash) => {
      for (const logins of [POSTGRES_LOGINS, MYSQL_LOGINS])
        expect(await logins.fits(hash, 'shop', PASSWORD)).toBeNull();
    },
  );
});

describe('the database password in the config', () => {
  const files = (password: string) => [
    sampleFile('/srv/shop/secrets/db', `${password}\n`),
    sampleFile(
      '/srv/shop/app.ini',
      `[mailer]\nUSER = shop\nPASSWD = mail\n[database]\nUSER = shop\nPASSWD = \`${password}\`\n`,
    ),
    sampleFile(
      '/srv/shop/wp-config.php',
      `<?php\ndefine( 'DB_USER', 'shop' );\ndefine( 'DB_PASSWORD', '${password}' );\n`,
    ),
  ];

  it('fails if it is wrong, wherever it is, and only if it is meant for that server', async () => {
    const image = await sampleImage('shop:1');
    const mounts = [{ kind: 'bind', source: '/srv/shop/secrets', target: '/run/secrets', is_read_only: true } as const];
    const server = { id: 'db', engine: 'mariadb', version: '10.11.6', administrator: 'root', port: 3306 } as const;
    const deployment = {
      workloads: [sampleWorkload('web', image, { mounts })],
      database_servers: [{ ...server, available_extensions: null, databases: [], accounts: [] }],
    };
    const snapshot = await new CheckedSystem().snapshot(await sampleReading({ images: { web: image }, deployment }));
    const judge = async (environment: Record<string, string>, given: ReturnType<typeof files>) => {
      const accounts = { db: { sql: '', hashes: { 'shop@%': NATIVE } } };
      const values = { secrets: {}, workloads: { web: { command: [], environment } }, database_accounts: accounts };
      const findings = await judgePasswords(snapshot, { files: given, values }, [
        { into: { kind: 'mysql', name: 'shop' }, hashes: new Map() },
      ]);
      return findings.map(({ outcome }) => outcome).join();
    };
    for (const [password, outcome] of [
      [PASSWORD, 'pass'],
      ['wrong', 'fail'],
    ] as const) {
      expect([
        await judge({ DATABASE_URL: `mysql://shop:${encodeURIComponent(password)}@db:3306/shop` }, []),
        await judge({ GITEA__database__USER: 'shop', GITEA__database__PASSWD: password }, []),
        await judge(
          { WORDPRESS_DB_USER: 'shop', WORDPRESS_DB_PASSWORD_FILE: '/run/secrets/db' },
          files(password).slice(0, 1),
        ),
        await judge({ DATABASE_URL: `mysql://shop:${encodeURIComponent(password)}@shop-db-1/shop` }, []),
        await judge({}, files(password).slice(1, 2)),
        await judge({}, files(password).slice(2)),
      ]).toEqual(Array(6).fill(outcome));
    }
    const stale = files('stale');
    expect([
      await judge({ GITEA__database__PASSWD: PASSWORD }, stale.slice(1, 2)),
      await judge({ GITEA__database__PASSWD: 'wrong' }, files(PASSWORD).slice(1, 2)),
      await judge({ GITEA__mailer__PASSWD: PASSWORD }, stale.slice(1, 2)),
      await judge({ WORDPRESS_DB_PASSWORD: PASSWORD }, stale.slice(2)),
    ]).toEqual(['pass', 'fail', 'fail', 'fail']);
    const others = {
      SMTP_USER: 'shop',
      SMTP_PASSWORD: 'wrong',
      REPORTS_URL: 'mysql://shop:wrong@reports.example.com/shop',
    };
    expect(await judge(others, [])).toBe('pass');
    const many = Object.fromEntries(
      Array.from({ length: 60 }, (_, index) => [`A${index}_URL`, `mysql://tenant${index}:made-up@db/shop`]),
    );
    expect(await judge({ ...many, LAST_URL: 'mysql://shop:wrong@db/shop' }, [])).toBe('fail');

    const servers = ['db', 'stats'].flatMap((id) => snapshot.database_servers.map((one) => ({ ...one, id })));
    const environment = { DB_HOST: 'stats', DB_USER: 'shop', DB_PASSWORD: PASSWORD };
    const values = { secrets: {}, workloads: { web: { command: [], environment } }, database_accounts: {} };
    const ofAnotherServer = await judgePasswords({ ...snapshot, database_servers: servers }, { files: [], values }, [
      { into: { kind: 'mysql', name: 'shop', server: 'db' }, hashes: new Map([['shop', [NATIVE]]]) },
      { into: { kind: 'mysql', name: 'stats', server: 'stats' }, hashes: new Map([['shop', [`*${'0'.repeat(40)}`]]]) },
    ]);
    expect(ofAnotherServer).toMatchObject([{ outcome: 'fail' }]);

    const wrong = { stats: { sql: '', hashes: { 'shop@%': `*${'0'.repeat(40)}` } } };
    const correctedByHand = await judgePasswords(
      { ...snapshot, database_servers: servers },
      { files: [], values: { ...values, database_accounts: wrong } },
      [{ into: { kind: 'mysql', name: 'stats', server: 'stats' }, hashes: new Map([['shop', [NATIVE]]]) }],
    );
    expect(correctedByHand).toMatchObject([{ outcome: 'pass' }]);
  });
});
