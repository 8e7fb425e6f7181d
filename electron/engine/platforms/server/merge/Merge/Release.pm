# Ends the pauses and exceptions of a rebuilt server, during the return to normal.
package Merge::Release;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Merge::Accounts;
use Merge::Files qw(is_present matching move remove write_lines);
use Merge::Login;
use Merge::Programs qw(run);
use Merge::Record qw($COMMAND $STATE);
use Merge::UserUnits;

my %RELEASES = (
  'package-cron-jobs'  => \&release_cron_files,
  'user-jobs'          => \&Merge::UserUnits::release_jobs,
  'outgoing-mail'      => \&release_mail,
  'passwords-and-keys' => \&release_locks,
  'recovery-login'     => \&Merge::Login::release,
);

# The hand-over of a run names these scripts.
sub write_scripts() {
  write_lines("$STATE/$_.sh", [qq(exec $COMMAND release $_ "\$@")]) for keys %RELEASES;
}

sub release($name = '', @arguments) {
  my $action = $RELEASES{$name} or die 'These can be released: ' . join(', ', sort keys %RELEASES) . ".\n";
  $action->(@arguments);
}

sub release_cron_files(@expected) {
  move($_, s{/\.blackstart-held-}{/}r) for matching('/etc/cron.*/.blackstart-held-*');
  my @missing = grep { !is_present($_) } @expected;
  die map { "$_ was not released, because it no longer exists. Restore it.\n" } @missing if @missing;
}

sub release_mail() {
  my $unit = 'blackstart-recovery-mail.service';
  return unless is_present("/etc/systemd/system/$unit");
  run(qw(systemctl disable --now), $unit);
  remove("/etc/systemd/system/$unit");
}

sub release_locks() {
  Merge::Accounts::unlock_passwords();
  Merge::Login::unlock_keys();
}

1;
