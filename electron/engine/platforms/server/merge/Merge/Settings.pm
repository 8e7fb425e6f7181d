# Installs production's settings, and puts them into effect.
package Merge::Settings;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use File::Basename qw(basename dirname);
use List::Util qw(any);
use Merge::Accounts;
use Merge::Adapt;
use Merge::Deviations qw(declare);
use Merge::Dpkg qw(lock_dpkg);
use Merge::Files qw(at is_booted is_present is_real is_sandbox matching move read_file read_lines remove write_file);
use Merge::Login;
use Merge::Programs qw(run succeeds try_run);
use Merge::Record qw(answer requested set_aside);
use Merge::Release;
use Merge::Sandbox;
use Merge::Stage qw(extract_input hold_cron_files move_into_root stage_input);
use Merge::Undo;
use Merge::UserUnits;

# Settings have secrets, and this folder is in memory in a sandbox.
my $STAGE = '/settings.blackstart-stage';
my $ROOT  = "$STAGE/root";

sub create_folders() { extract_input('/') }

sub stage() {
  stage_input($STAGE);
  fill_content($_) for grep { -f at("$ROOT/.content$_") } requested('settings');
  remove("$ROOT/.content", map { "$ROOT/etc/$_" } @Merge::Accounts::FILES);
  remove(grep { is_real(dirname($_)) } map { "$ROOT$_" } requested('reverted'));
  Merge::Adapt::adapt($ROOT);
}

# With --guard-login, the firewall and the SSH policy are undone unless `confirm` follows.
sub apply(@options) {
  my %has        = map { $_ => 1 } @options;
  my $is_guarded = $has{'--guard-login'};
  my $dpkg_lock  = lock_dpkg();
  die "The settings are not staged. Retry.\n" unless is_present($ROOT);
  hold_cron_files($STAGE);
  keep_host_names();
  combine_records();
  my $undo_lock = $is_guarded && Merge::Undo::arm();
  Merge::Login::keep($ROOT, $has{'--attack'}) if $is_guarded;
  Merge::Release::write_scripts();
  Merge::UserUnits::pause_jobs();
  remove_unwanted();
  Merge::Sandbox::adapt($STAGE) if is_sandbox();
  Merge::Undo::include_firewalls(requested('firewalls'));
  move_into_root($STAGE, '/');
  create_logs();
  return unless is_booted();

  reload_system();
  Merge::Login::apply_policy() if $is_guarded;
  Merge::Undo::mark_installed();
  # The firewall comes last, because it may cut this connection.
  start_firewall($_) for requested('firewalls');
}

# Replacing such a file would lose the ACL that it has in its layer, so its content arrives separately.
sub fill_content($path) {
  return move("$ROOT/.content$path", "$ROOT$path") unless -f at("$ROOT$path");
  write_file("$ROOT$path", read_file("$ROOT/.content$path"));
}

# With manage_etc_hosts, cloud-init writes /etc/hosts from a template at each boot.
sub keep_host_names() {
  return unless any { /manage_etc_hosts/ } read_lines('/etc/hosts');
  my @lines = grep { /^[\da-f:]/ && !/[{}\$]/ } read_lines("$ROOT/etc/hosts");
  for my $template (matching('/etc/cloud/templates/hosts.*.tmpl')) {
    my %is_listed = map { $_ => 1 } read_lines($template);
    write_file($template, join "\n", read_file($template), (grep { !$is_listed{$_} } @lines), '');
  }
}

# Adds the target's own records to the staged files.
sub combine_records() {
  for my $path (matching('/{etc/hosts,var/lib/dpkg/arch,var/lib/dpkg/triggers/*}')) {
    combine($path, "\n", qr/.*/, "$ROOT$path", $path);
  }
  for my $path (matching('/var/lib/{dpkg/statoverride,ucf/hashfile,ucf/registry}')) {
    combine($path, "\n", qr{/.*}, "$ROOT$path", $path);
  }
  # The target's answers name its own boot disk, so they come first.
  for my $path (matching('/var/{cache/debconf/*.dat,lib/apt/extended_states}')) {
    combine($path, "\n\n", qr/.*(?:\nArchitecture.*)?/, $path, "$ROOT$path");
  }
}

# Of two records with one key, the first counts.
sub combine($path, $separator, $key, @sources) {
  return if any { !-f at($_) } @sources;
  my @records = map { split /$separator/, read_file($_) } @sources;
  my %is_seen;
  my @distinct = grep { !/($key)/ || !$is_seen{$1}++ } map { s/\A\n|\n\z//gr } @records;
  write_file("$ROOT$path", join '', map { "$_$separator" } @distinct);
  declare(merged => $path);
}

# What production has deleted or disabled must not stay in effect.
sub remove_unwanted() {
  set_aside($_) for requested('deleted');
  my %is_enabled = map { basename($_) => 1 } is_booted() ? matching('/etc/systemd/system/*.wants/*') : ();
  try_run(qw(systemctl disable --quiet --now --), $_) for grep { $is_enabled{$_} } requested('disabled');

  my %is_managed = map { $_ => 1 } '/etc/ssh/sshd_config.d', map { dirname($_) } requested('settings');
  for my $path (matching('/etc/{*/*-enabled,ssh/sshd_config.d}/*')) {
    next if !$is_managed{ dirname($path) } || is_present("$ROOT$path");
    set_aside($path) unless succeeds('dpkg-query', '--admindir', at('/var/lib/dpkg'), '--search', $path);
  }
}

# A service may not be allowed to create its own log.
sub create_logs() {
  for my $line (requested('logs')) {
    my ($account, $group, $mode, $path) = split /:/, $line, 4;
    run('install', '-D', '-o', $account, '-g', $group, '-m', $mode, '/dev/null', at($path)) unless is_present($path);
  }
}

sub reload_system() {
  run('ldconfig');
  run(qw(systemctl daemon-reexec));
  # The comparison reports whatever of this fails, as it does in a container or with another kernel.
  succeeds(qw(hostname -F /etc/hostname));
  succeeds(qw(systemctl try-reload-or-restart dbus.service));
  succeeds(qw(systemctl try-reload-or-restart apparmor.service));
  succeeds(qw(systemctl try-restart systemd-resolved.service));
  succeeds(qw(systemd-tmpfiles --create));
  succeeds('/lib/systemd/systemd-modules-load');
  succeeds('/lib/systemd/systemd-sysctl');
}

sub start_firewall($unit) {
  remove("/etc/systemd/system/$unit.d/blackstart-paused.conf");
  run(qw(systemctl daemon-reload));
  answer(failed => $unit) unless try_run(qw(systemctl restart --), $unit);
}

1;
