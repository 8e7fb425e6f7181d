/**
 * False positives teach users to ignore the linter. For each rule, this tests commands from the tools' own manuals,
 * which no rule may flag, and incorrect commands, which the rule must still flag.
 */
import { expect, it } from 'vitest';
import { lintDraft } from '../../../../electron/engine/runbooks/format/lint.ts';
import { parse, step } from './compose.ts';

/** These rules depend on other steps, not only on the command itself. */
const OF_THE_PLAN = new Set([
  'aws-async',
  'rollout-check',
  'rds-no-instance',
  'terraform-init',
  'restore-without-copy',
]);

/** Splits a command line into argv the way a shell would. */
function argvOf(line: string): string[] {
  return [...line.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/gu)].map(([word]) =>
    word.replace(
      /"([^"]*)"|'([^']*)'/gu,
      (_all, double: string | undefined, single: string | undefined) => double ?? single ?? '',
    ),
  );
}

/** Wraps a command or pipeline in a step, with the other fields that the rules require. */
function stepOf(id: string, line: string, beside: string): string {
  const argvs = line.split(' ¦ ').map(argvOf);
  return step(
    id,
    `budget: 5m\nmodes: {rehearsal: simulate}\n${argvs.length === 1 ? `run: ${JSON.stringify(argvs[0])}` : `pipe: ${JSON.stringify(argvs)}`}\n${beside}`,
  );
}

const GATED = 'point_of_no_return: true\n';
const JUDGED = 'verify: [{stdout: {contains: ready}}]\n';

function findings(body: string): string[] {
  const { draft, findings: errors } = parse({ body });
  if (draft === null) throw new Error(JSON.stringify(errors));
  return [...errors, ...lintDraft(draft, new Date('2026-05-01T00:00:00Z'))]
    .filter(({ rule }) => !OF_THE_PLAN.has(rule))
    .map(({ rule, message }) => `${rule}: ${message}`);
}

const lines = (text: string): string[] =>
  text
    .trim()
    .split('\n')
    .map((line) => line.trim());

/**
 * Each `right` command should be a near miss for its rule, or the fix that the rule suggests. `beside` holds extra step
 * fields, for rules that flag their absence.
 */
const TABLE: readonly { rule: string; beside?: string; right: string; wrong: string }[] = [
  {
    rule: 'glob-in-argv',
    right: `
      pg_dump -t "detroit.emp*" -f /srv/db.sql mydb
      tar -xf /srv/a.tar --exclude "*.o"
      tar -cf /srv/a.tar --exclude=*.tmp -C /srv data
      borg extract --sparse /srv/repo::archive --exclude "*.o"
      restic -r /srv/repo restore latest --target / --include "/etc/*.conf"
      rsync -av --include "*/" --exclude "*" /a/ /b/
      mongorestore --nsFrom=app.* --nsTo=new.* --archive=/srv/db.archive
      redis-cli XADD stream "*" field value
      gsutil -m cp gs://bucket/*.dump /srv/
      kubectl get --raw=/readyz?verbose
      kubectl -n prod patch pvc data --type=json -p '[{"op":"remove","path":"/metadata/finalizers"}]'
      helm upgrade web /srv/web --set "ingress.hosts[0].host=example.org" -n prod
      systemctl stop "postgresql@*"
      ssh root@db "tail -n 20 /var/log/*.log"
      wget -q -O /srv/a https://example.org/a?x=1
      terraform import "aws_instance.example[0]" i-abcd1234
      velero schedule create daily --schedule "0 1 * * *"`,
    wrong: `
      ls /srv/*.dump
      cp *.dump /srv
      tar -xf /srv/part[12].tar`,
  },
  {
    rule: 'substitution-in-argv',
    right: `
      awk '{sum += $1} END {print sum}' /srv/a
      mysql -e "SELECT \`id\` FROM \`orders\`"
      aws ec2 describe-volumes --query "Volumes[?Size > \`100\`].VolumeId"
      mongosh --quiet --eval "db.users.countDocuments({age: {$gt: 5}})"
      sed -n '$p' /srv/a
      sed 's/\${VERSION}/1/' /srv/a
      ssh root@db 'cp /srv/a "/srv/a.$(date +%F)"'
      kubectl -n prod create job x --image=a@sha256:0 -- echo $(POD_IP)
      grep -c "^costs [0-9]*$" /srv/a
      jq '.items[] | select(.a == $b)' --arg b c /srv/a.json
      awk '{print $2}' /srv/a`,
    wrong: `
      cp \${SRC_DIR}/a /srv
      tar -cf /srv/$(hostname).tar /etc`,
  },
  {
    rule: 'shell-syntax-in-argv',
    right: `
      find /srv -name a -exec gzip {} ";"
      awk '$1 > 5' /srv/a
      expr 5 '>' 3
      jq '.a > 5' /srv/a
      psql -d app -c "UPDATE a SET b = 1 WHERE c > 5"
      ssh root@db 'zcat /srv/a.gz > /srv/a'
      curl -X POST -d "a=1&b=2" https://a.example.org`,
    wrong: `
      zcat /srv/a.gz > /srv/a
      systemctl stop app && true`,
  },
  {
    rule: 'shell-word',
    right: `
      ssh root@db 'cd /srv && sha256sum -c SHA256SUMS'
      ssh root@db 'export PGHOST=db; pg_isready'
      env PGHOST=db pg_isready
      redis-cli SET key value
      etcdctl put set cd
      timeout 30 pg_isready
      sudo -u postgres pg_isready
      nice -n 10 gzip /srv/a
      env LC_ALL=C sort /srv/a`,
    wrong: `
      cd /srv
      export PGHOST=db`,
  },
  {
    rule: 'velero-from-backup',
    right: `
      velero restore create --from-backup daily-backup-20260425030000 --wait
      velero restore create --from-backup nightly-2026-04-25 --include-namespaces prod --wait
      velero restore create --from-backup latest-release-20260101 --wait
      velero restore create r1 --from-backup backup-1 --namespace-mappings old:new --wait
      velero restore create --from-backup before-update --wait
      velero restore create --from-schedule daily --wait
      velero restore create -w --from-backup a`,
    wrong: `
      velero restore create --from-backup latest --wait
      velero restore create --from-backup daily-YYYYMMDD --wait`,
  },
  {
    rule: 'psql-on-error-stop',
    right: `
      zcat /srv/x.gz ¦ psql -X --set=ON_ERROR_STOP=1 app
      zcat /srv/x.gz ¦ psql -vON_ERROR_STOP=1 app
      psql --set ON_ERROR_STOP=on --single-transaction --file=/srv/app.sql app
      psql -X -v ON_ERROR_STOP=1 -1 -d app -f /srv/app.sql
      zcat /srv/x.gz ¦ psql -c "COPY t FROM STDIN" app
      psql -l
      psql --version
      psql -d app -c "VACUUM ANALYZE"
      psql "postgresql://app@db:5432/app?sslmode=require" -Atc "SELECT 1"
      gzip -dc /srv/db.sql.gz ¦ mysql -u root app`,
    wrong: `
      zcat /srv/x.gz ¦ psql app
      psql -d app -f /srv/app.sql`,
  },
  {
    rule: 'psql-several-statements',
    right: `
      psql -d app -c "BEGIN; UPDATE t SET a=1; COMMIT;"
      psql -d app -c "SELECT 'create database; x'"
      psql -d app -c "DROP DATABASE a -- ; gone"
      psql -c "DROP DATABASE a" -c "CREATE DATABASE a"
      psql -c "CREATE DATABASE app TEMPLATE template0 ENCODING 'UTF8';"
      psql -d app -c "CREATE TABLE a(); CREATE TABLE b()"
      psql -c "ALTER DATABASE a SET work_mem = '1GB'; SELECT 1"
      psql -d app -c "COMMENT ON DATABASE a IS 'x; y'"
      mysql -e "DROP DATABASE a; CREATE DATABASE a"`,
    wrong: `
      psql -c "DROP DATABASE a; CREATE DATABASE a"`,
  },
  {
    rule: 'psql-in-pod',
    right: `
      kubectl -n prod exec -i pg-0 -- psql "dbname=app user=x" -c "VACUUM"
      kubectl -n prod exec -i pg-0 -- psql -Upostgres app -c "VACUUM"
      kubectl -n prod exec pg-0 -- env PGUSER=x psql app -c "VACUUM"
      docker exec -u postgres pg psql app -c "VACUUM"
      docker exec -e PGDATABASE=app -e PGUSER=x pg psql -c "VACUUM"
      docker exec pg psql --username=app -c "VACUUM"
      kubectl -n prod exec pg-0 -c postgres -- pg_isready -q
      sudo -u postgres psql -At -c "VACUUM"
      kubectl -n prod exec pg-0 -- psql postgresql:///app?user=x -c "VACUUM"`,
    wrong: `
      kubectl -n prod exec pg-0 -- psql -c "VACUUM"`,
  },
  {
    rule: 'destructive-ungated',
    beside: JUDGED,
    right: `
      psql -d app -c "SELECT * FROM audit WHERE action = 'DELETE FROM x'"
      psql -d app -c "GRANT SELECT, DELETE ON t TO app"
      redis-cli GET failover
      kubectl delete --dry-run=client -f /srv/x.yaml
      aws rds describe-db-clusters --db-cluster-identifier promote-test
      terraform plan -destroy -out=/srv/p
      etcdctl get failover
      zfs destroy -nv tank/data@a
      helm uninstall web --dry-run -n prod
      pg_restore --clean --if-exists -f /srv/out.sql /srv/db.dump
      fdisk -l /dev/sda
      wipefs /dev/sda1
      dropdb --help
      gcloud sql instances list --format json
      xargs -a /srv/files rm -f`,
    wrong: `
      psql -c "DO $$ BEGIN EXECUTE 'DROP TABLE a'; END $$"
      redis-cli -h db CLUSTER FAILOVER
      aws --region eu-west-1 rds delete-db-instance --db-instance-identifier x
      zfs destroy -r tank/data
      pg_restore -c -d app /srv/db.dump
      helm uninstall web -n prod`,
  },
  {
    rule: 'restore-without-verify',
    beside: GATED,
    right: `
      pg_restore --list /srv/a.dump
      pg_restore -f /srv/a.sql /srv/a.dump
      restic -r /srv/repo restore latest --target /srv --dry-run
      restic -r /srv/repo restore latest --target /srv --verify
      mongorestore --dryRun --archive=/srv/db.archive
      borg extract --dry-run /srv/repo::a
      etcdutl snapshot status /srv/snap.db
      sqlite3 /srv/a.db ".backup /srv/b.db"
      pgbackrest --stanza=main info
      barman list-backups main`,
    wrong: `
      pg_restore -d app /srv/a.dump
      restic -r /srv/repo restore latest --target /srv`,
  },
  {
    rule: 'select-unasserted',
    beside: GATED,
    right: `
      psql -c "SELECT pg_wal_replay_resume()"
      psql -c "SELECT pg_switch_wal()"
      psql -c "SELECT pg_create_restore_point('a')"
      psql -c "SELECT pg_reload_conf()"
      psql -c "SELECT pg_terminate_backend(42)"
      psql -c "SELECT setval('a', 5)"
      psql -c "SELECT pg_catalog.set_config('search_path', '', false)"
      psql -c "WITH x AS (DELETE FROM a RETURNING *) INSERT INTO b SELECT * FROM x"
      psql -c "VACUUM ANALYZE"`,
    wrong: `
      psql -c "SELECT count(*) FROM pages"
      psql -c "SHOW wal_level"`,
  },
  {
    rule: 'listing-unasserted',
    beside: GATED,
    right: `
      aws s3api get-object --bucket b --key k /srv/x
      aws s3api get-bucket-location --bucket b
      aws sts get-caller-identity
      kubectl -n prod get configmap web -o yaml
      kubectl get storageclass gold
      kubectl -n prod rollout history deploy/web
      velero schedule pause daily
      lsblk`,
    wrong: `
      kubectl -n prod get pods
      aws rds describe-db-instances`,
  },
  {
    rule: 'tty-flag',
    right: `
      docker exec pg ls -t /srv
      docker run --rm -v /a:/a debian:12 tar -t -f /a/x.tar
      docker run -t=false alpine:3.19 id
      docker build -t registry.example.org/web:1.4 /srv/web
      docker stop -t 30 web
      kubectl -n prod exec pg-0 -- tar -tf /x.tar
      kubectl -n prod exec -i pg-0 -- pg_restore -t orders -U x
      kubectl -n prod run t --image=a@sha256:0 --restart=Never -- date -t
      docker run -d --name exec alpine:3.19 sleep 5`,
    wrong: `
      docker exec -t pg id
      kubectl -n prod exec -it pg-0 -- id`,
  },
  {
    rule: 'prints-secret',
    right: `
      vault read sys/health
      vault read -format=json sys/storage/raft/configuration
      vault read auth/approle/role/app/role-id
      vault read pki/cert/ca
      vault kv list secret/
      vault token lookup -format=json
      kubectl -n prod get secrets
      kubectl -n prod get secret db --no-headers
      kubectl -n prod get secret db -o jsonpath={.metadata.creationTimestamp}
      kubectl -n prod get secret db -o "jsonpath={.data.ca\\.crt}"
      aws ssm get-parameters --names /a/b
      gcloud secrets versions list x`,
    wrong: `
      vault read secret/data/x
      vault read database/creds/app
      kubectl -n prod get secret db -o json
      kubectl -n prod get secret db -o jsonpath={.data.password}`,
  },
  {
    rule: 'kubectl-namespace',
    right: `
      kubectl get componentstatuses
      kubectl get volumesnapshotcontents
      kubectl get mutatingwebhookconfigurations
      kubectl get clusterissuers
      kubectl get csinodes
      kubectl krew list
      kubectl wait --for=condition=Ready node/n1 --timeout=60s
      kubectl label ns prod x=y
      kubectl debug node/n1 --image=busybox:1.36 -- chroot /host id
      kubectl config use-context prod
      kubectl events -A`,
    wrong: `
      kubectl get pods
      kubectl delete pod x`,
  },
  {
    rule: 'aws-unsorted',
    right: `
      aws ec2 describe-instances --instance-ids i-1 --query "Reservations[0].Instances[0].State.Name"
      aws ecs describe-services --cluster c --services web --query "services[0].runningCount"
      aws ecs describe-tasks --cluster c --tasks t --query "tasks[0].lastStatus"
      aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names a --query "AutoScalingGroups[0].DesiredCapacity"
      aws ec2 describe-volumes --volume-ids v --query "Volumes[0].State"
      aws cloudformation describe-stacks --stack-name s --query "Stacks[0].StackStatus"
      aws acm describe-certificate --certificate-arn a --query "Certificate.DomainValidationOptions[0].ValidationStatus"
      aws s3api list-objects-v2 --bucket b --prefix pg/ --query "sort_by(Contents, &LastModified)[-1].Key"
      aws rds describe-db-cluster-snapshots --query "reverse(sort_by(DBClusterSnapshots,&SnapshotCreateTime))[0].DBClusterSnapshotIdentifier"
      aws ec2 describe-instances --query "Reservations[*].Instances[*].InstanceId"
      aws rds describe-db-clusters --db-cluster-identifier a --query "DBClusters[0].DBClusterMembers"`,
    wrong: `
      aws s3api list-objects-v2 --bucket b --query "Contents[-1].Key"`,
  },
  {
    rule: 'relative-path',
    right: `
      tar -xf /srv/a.tar ./etc/passwd
      tar -cf /srv/a.tar -C /srv ./data
      borg extract /srv/repo::a ./home
      restic -r /srv/repo restore latest --target /srv --include ./a
      git -C /srv/a checkout -- ./x
      ssh host ./run
      rsync -a host:./x /srv/
      helm upgrade web bitnami/postgresql -n prod -f /srv/v.yaml
      docker run org/image:1.4
      kubectl -n prod logs deployment/web
      kubectl -n prod apply -f /srv/a.yaml`,
    wrong: `
      tar -xf ./a.tar
      psql -v ON_ERROR_STOP=1 -f dumps/a.sql`,
  },
  {
    rule: 'opaque-script',
    right: `
      /opt/kafka/bin/kafka-topics.sh --list --bootstrap-server k:9092
      /opt/keycloak/bin/kc.sh import --file /srv/realm.json
      /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh
      /usr/local/bin/docker-entrypoint.sh postgres
      catalina.sh start
      python3 -m json.tool /srv/a.json
      python3 /usr/lib/python3/dist-packages/foo
      perl -e 1
      bash --version
      node --version`,
    wrong: `
      /opt/scripts/restore.sh
      python3 /kit/restore.py`,
  },
  {
    rule: 'placeholder',
    right: `
      mktemp -d -p /srv backup-XXXXXXXX
      tool --file /srv/wal/000000010000000A000000FF
      tool --file /srv/Backup_2026-04-25_143000.bak
      psql -c "SELECT to_char(now(), 'YYYY-MM-DD HH24:MI')"
      mysql -e "SELECT * FROM t WHERE a LIKE '____'"
      sed "s/<h1>/x/" /srv/a.html
      grep -E "x{3,}" /srv/a
      java -XX:+UseG1GC -Xmx4g -jar /srv/a.jar
      gpg --quick-gen-key "Kim Lee <kim@example.org>"
      aws route53 get-hosted-zone --id Z1R8UBAEXAMPLE
      pg_restore --exit-on-error -d wiki /media/kit/wiki_2026-04-25_14-30-00.dump`,
    wrong: `
      pg_restore -d app /srv/<app>.dump
      tool --file /srv/backup_YYYYMMDD.dump`,
  },
  {
    rule: 'plain-secret',
    right: `
      docker run -e POSTGRES_PASSWORD_FILE=/run/s/pw r.example.org/pg:16
      env TOKEN_TTL=5m id
      env SECRET_NAME=db id
      env PASSWORD_FILE=/x id
      kubectl -n prod create secret generic x --from-literal=username=app
      kubectl -n prod create secret generic x --from-literal=password-length=12
      kubectl -n prod create secret generic db --from-file=password=/run/secret/pw
      pg_basebackup --no-password -D /srv/x
      helm template app /srv/chart --set=existingSecretKey=APP_SECRET
      vault write auth/userpass/users/x password=@/run/pw
      openssl enc -d -aes-256-cbc -pbkdf2 -pass file:/run/pw -in /srv/a -out /srv/b`,
    wrong: `
      env PGPASSWORD=hunter2 psql -c "VACUUM"
      kubectl -n prod create secret generic x --from-literal=db-password=hunter2`,
  },
  {
    rule: 'password-by-pattern',
    right: `
      awk -F: "$1 ~ /^a/ {print $NF}" /etc/passwd
      cut -d: -f1 /etc/passwd
      sed -i "s/^#*password_encryption.*/password_encryption = scram-sha-256/" /etc/postgresql/16/main/postgresql.conf
      grep -c password /srv/a
      sed -i "s/^#*listen_addresses.*/listen_addresses = '*'/" /etc/postgresql/16/main/postgresql.conf
      grep -o "version [0-9.]*" /srv/a`,
    wrong: `
      sed "s/.*password=//" /srv/url
      grep -oP "password=[^&]+" /srv/url`,
  },
  {
    rule: 'git-pull',
    right: `
      git pull --help
      git pull /srv/app.bundle v1.4.2
      git log --grep pull
      git fetch --all
      git -C /srv/app merge --ff-only 3f2a9c1`,
    wrong: `
      git pull
      git -C /srv/app pull origin main`,
  },
  {
    rule: 'terraform-plan',
    right: `
      terraform apply /srv/plan
      terraform apply -refresh-only -auto-approve
      terraform apply -auto-approve /srv/plan
      tofu apply /srv/p
      terraform plan -out=/srv/plan -target="module.db[0]"`,
    wrong: `
      terraform apply`,
  },
  {
    rule: 'pgbackrest-target',
    right: `
      pgbackrest --stanza=main --type=name --target="before UTC" restore
      pgbackrest --stanza=main --type=lsn --target=0/5000028 restore
      pgbackrest --stanza=main --type=xid --target=1000 restore
      pgbackrest --stanza=main --type=time --target="2026-04-25 14:30:00+00" restore
      pgbackrest --stanza=main --type=time --target="2026-04-25 14:30:00.000000+02" restore
      pgbackrest --stanza=main --type=immediate --set=20260425-030000F restore
      pgbackrest --stanza=main --delta restore`,
    wrong: `
      pgbackrest --stanza=main --type=time --target="2026-04-25 14:30:00 UTC" restore`,
  },
  {
    rule: 'moving-tag',
    right: `
      docker pull postgres:16.3
      docker push ghcr.io/org/web:1.4
      docker push localhost:5000/web:1.4
      docker run registry.example.org/web:16-latest-patch
      docker build -t registry.example.org/web:1.4 /srv/latest
      docker image inspect web:latest
      kubectl -n prod set image deploy/web web=registry.example.org:5000/web:1.4.2
      skopeo copy docker-archive:/srv/web.tar docker://registry.example.org/web:1.4
      podman run --rm docker.io/library/alpine:3.19 cat /etc/os-release`,
    wrong: `
      docker pull registry.example.org/web:latest`,
  },
  {
    rule: 'shell',
    right: `
      bash --version
      sh --help
      ssh root@db 'systemctl stop app'
      busybox nslookup db
      runuser -u postgres -- pg_isready`,
    wrong: `
      bash -c 'pg_dump app | gzip > /srv/a.gz'
      sh -ec 'systemctl stop app'
      su postgres -c 'pg_ctl stop'`,
  },
  {
    rule: 's3-glob',
    right: `
      aws s3 cp s3://b/pg/a.dump /srv/a.dump
      aws s3 cp s3://b/pg/ /srv --recursive --exclude "*" --include "*.dump"
      aws s3 sync s3://b/pg /srv --exclude "*.tmp"
      aws s3 ls s3://b/pg/ --recursive --human-readable`,
    wrong: `
      aws s3 cp s3://b/pg/*.dump /srv
      aws s3 ls s3://b/2026-04-*
      aws s3 rm s3://b/a?.dump`,
  },
  {
    rule: 'rds-engine',
    right: `
      aws rds restore-db-cluster-from-snapshot --db-cluster-identifier a --snapshot-identifier s --engine aurora-postgresql
      aws rds restore-db-cluster-from-snapshot --engine=aurora-mysql --db-cluster-identifier a --snapshot-identifier s
      aws rds restore-db-cluster-from-snapshot --cli-input-json file:///srv/restore.json
      aws rds restore-db-cluster-from-snapshot --generate-cli-skeleton
      aws rds restore-db-cluster-from-snapshot help
      aws rds restore-db-instance-from-db-snapshot --db-instance-identifier a --db-snapshot-identifier s
      aws rds restore-db-cluster-to-point-in-time --source-db-cluster-identifier a --db-cluster-identifier b --use-latest-restorable-time
      aws rds restore-db-instance-to-point-in-time --source-db-instance-identifier a --target-db-instance-identifier b --use-latest-restorable-time`,
    wrong: `
      aws rds restore-db-cluster-from-snapshot --db-cluster-identifier a --snapshot-identifier s
      aws --region eu-west-1 rds restore-db-cluster-from-snapshot --snapshot-identifier s --db-cluster-identifier a
      aws rds restore-db-cluster-from-snapshot --db-cluster-identifier a --snapshot-identifier s --engine-version 15.4`,
  },
  {
    rule: 'velero-wait',
    right: `
      velero restore create --from-backup backup-1 --wait
      velero restore create restore-1 --from-backup backup-1 -w
      velero create restore --from-schedule daily --wait
      velero restore create --from-backup backup-1 -o yaml
      velero restore create --help
      velero restore describe restore-1 --details
      velero backup create backup-1 --wait
      velero create backup pre-change --wait`,
    wrong: `
      velero restore create --from-backup backup-1
      velero create restore --from-schedule daily
      velero restore create restore-1 --from-backup backup-1 --wait=false`,
  },
  {
    rule: 'kubectl-run-overrides',
    right: `
      kubectl -n prod run t --image=nginx:1.25 --overrides '{"apiVersion":"v1","spec":{"nodeName":"n1"}}'
      kubectl -n prod run t --image=nginx:1.25 --env=DNS_DOMAIN=cluster --labels=app=t
      kubectl -n prod run -i t --image=busybox:1.36 --restart=Never
      kubectl -n prod run t --image=a:1 --overrides '{"spec":{"containers":[{"name":"t","image":"a:1"}]}}' -- ls -t
      kubectl -n prod run t --image=a:1 --overrides '{"spec":{"containers":[{"name":"t","image":"a:1"}]}}' -- echo -i
      kubectl -n prod run t --image=a:1 --env=A=b --overrides '{"spec":{"serviceAccountName":"x"}}'`,
    wrong: `
      kubectl -n prod run t --image=a:1 --env=A=b --overrides '{"spec":{"containers":[]}}'
      kubectl -n prod run -i t --image=a:1 --overrides='{"spec":{"containers":[]}}'
      kubectl -n prod run t --stdin --image=a:1 --overrides='{"spec":{"containers":[]}}'`,
  },
  {
    rule: 'rollout-undo-revision',
    right: `
      kubectl -n prod rollout undo daemonset/abc --to-revision=3
      kubectl -n prod rollout undo deploy/web --to-revision 3
      kubectl -n prod rollout undo --dry-run=server deployment/abc
      kubectl -n prod rollout undo --help
      kubectl -n prod rollout history deploy/web --revision=3
      kubectl -n prod rollout restart deployment/nginx`,
    wrong: `
      kubectl -n prod rollout undo deployment/abc
      kubectl rollout undo -n prod deploy web
      kubectl -n prod rollout undo statefulset/db`,
  },
  {
    rule: 'rds-status-infos',
    right: `
      aws rds describe-db-instances --db-instance-identifier a --query "DBInstances[0].DBInstanceStatus"
      aws rds describe-db-instances --db-instance-identifier a --query "DBInstances[0].ReadReplicaSourceDBInstanceIdentifier"
      aws rds describe-db-instances --db-instance-identifier a --query "DBInstances[*].[Endpoint.Address]"`,
    wrong: `
      aws rds describe-db-instances --db-instance-identifier a --query "DBInstances[0].StatusInfos"
      aws rds describe-db-instances --db-instance-identifier a --query "DBInstances[0].StatusInfos[0].Normal"
      aws rds describe-db-instances --db-instance-identifier a --query=DBInstances[].StatusInfos[]`,
  },
  {
    rule: 'pipe-hides-exit',
    beside: GATED,
    right: `
      pg_dump app ¦ gzip
      zcat /srv/a.gz ¦ pg_restore --list
      kubectl -n prod get pods ¦ grep -q web-0
      openssl s_client -connect a:443 ¦ openssl x509 -noout -checkend 86400
      ls /srv ¦ sort -o /srv/list
      tar -cf - /srv/a ¦ ssh root@db 'cat > /srv/a.tar'
      curl -fsS https://a.example.org/health ¦ jq -e .ok
      ps aux ¦ grep --quiet postgres
      cat /srv/a ¦ sha256sum -c
      pg_dump app ¦ tee /srv/a.sql`,
    wrong: `
      ls /srv ¦ head -n 5
      ps aux ¦ grep postgres
      ls /srv ¦ wc -l`,
  },
  {
    rule: 'aws-none',
    beside: `${GATED}capture: {v: {stdout: true, type: string}}\nverify: [{stderr: {not_matches: denied}}]\n`,
    right: `
      aws ec2 describe-volumes --volume-ids v --query "Volumes[*].VolumeId" --output text
      aws ec2 describe-instances --query "Reservations[].Instances[].InstanceId" --output text
      aws ec2 describe-instances --query "length(Reservations[])" --output text
      aws rds describe-db-clusters --db-cluster-identifier a --query "DBClusters[?Status=='available'].Endpoint" --output text
      aws rds describe-db-clusters --db-cluster-identifier a --query "DBClusters[0].Endpoint" --output json
      aws rds describe-db-clusters --db-cluster-identifier a --output text
      aws s3api list-buckets --query "Buckets[].Name" --output text
      aws sts get-caller-identity --output text
      aws ecr describe-images --repository-name r --query "imageDetails[*].imageTags" --output text`,
    wrong: `
      aws rds describe-db-clusters --db-cluster-identifier a --query "DBClusters[0].Endpoint" --output text
      aws sts get-caller-identity --query Account --output text
      aws rds describe-db-cluster-snapshots --query "sort_by(DBClusterSnapshots,&T)[-1].Id" --output=text`,
  },
  {
    rule: 'copy-unverified',
    beside: GATED,
    right: `
      kubectl -n prod exec pg-0 -- cp /a /b
      docker cp pg:/srv/a /srv/a
      kubectl -n prod exec -i pg-0 -- tar -xf - -C /srv
      oc rsync -n prod /srv/a pg-0:/srv/a`,
    wrong: `
      kubectl -n prod cp /srv/a pg-0:/srv/a
      kubectl -n prod cp pg-0:/srv/a /srv/a -c pg
      oc -n prod cp /srv/a pg-0:/srv/a`,
  },
  {
    rule: 'follow-without-timeout',
    right: `
      docker rm -f web
      docker compose -f /srv/c.yaml logs --since 5m
      journalctl -u postgresql --since "2026-04-25 14:30:00" --no-pager
      tail -n 50 /srv/a
      kubectl -n prod logs deploy/web --since=10m
      podman generate kube -f /srv/x web
      docker logs --tail 100 web
      kubectl -n prod logs job/restore --all-containers=true --tail=50
      journalctl -b -1 -p err
      docker build -f /srv/Dockerfile -t r.example.org/a:1 /srv`,
    wrong: `
      tail -f /srv/a
      kubectl -n prod logs -f deploy/web`,
  },
];

it('rollout-restart-selector: accepts --selector if a tool check requires a kubectl that supports it', () => {
  const restart = stepOf('a', 'kubectl -n prod rollout restart deployment --selector=app=nginx', GATED + JUDGED);
  const kubectl = (version: string): string =>
    `\`\`\`yaml check\nid: kubectl\ntitle: kubectl is there\nkind: tool\ntool: kubectl\nversion: '${version}'\nseverity: blocker\nexpires: 30d\n\`\`\`\n\n`;
  expect(findings(kubectl('>=1.24') + restart)).toEqual([]);
  expect(findings(kubectl('>=1.18') + restart)).toHaveLength(1);
});

it.each(TABLE)(
  '$rule: accepts correct commands and flags incorrect ones',
  ({ rule, beside = GATED + JUDGED, right, wrong }) => {
    const correct = lines(right);
    expect(correct.length).toBeGreaterThanOrEqual(3);
    expect(
      correct.flatMap((line) => findings(stepOf('a', line, beside)).map((finding) => `${line}\n${finding}`)),
    ).toEqual([]);
    for (const line of lines(wrong))
      expect(findings(stepOf('a', line, beside)).join('\n'), line).toContain(`${rule}: `);
  },
);
