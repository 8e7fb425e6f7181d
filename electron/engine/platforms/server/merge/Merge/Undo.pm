# Brings back the target's own login policy and turns production's firewall off, unless a new login confirms both in time.
package Merge::Undo;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Fcntl qw(LOCK_EX);
use Merge::Files qw(at is_present matching move read_file read_lines remove write_file write_lines);
use Merge::Programs qw(run succeeds try_run);
use Merge::Record qw($COMMAND $STATE answer);
use Merge::Sshd qw($LOGIN $SSHD_CONFIG include_exceptions listen_with listening_unit);

my $SECONDS    = 45;
my $UNIT       = 'blackstart-recovery-undo.service';
my $UNIT_FILE  = "/etc/systemd/system/$UNIT";
my $OWN_POLICY = "$STATE/policy.tar";
my @GUARDED    = qw(etc/ssh etc/default/ssh etc/systemd/system/ssh.socket.d etc/systemd/system/ssh.service.d etc/pam.d
  etc/security etc/sudoers etc/sudoers.d etc/nsswitch.conf etc/hosts.allow etc/hosts.deny);

# The undo is an enabled unit, so it also runs after a reboot. Its time starts when the returned lock ends.
sub arm() {
  succeeds(qw(systemctl stop), $UNIT);
  my $lock = take_lock();
  remove("$STATE/undone", "$STATE/installed");
  # An attempt that was not confirmed has the last policy that is known to work.
  if (!is_present($OWN_POLICY) || !is_present("$STATE/listener")) {
    write_lines("$STATE/listener", [listening_unit()]);
    include_firewalls();
    save_policy($OWN_POLICY);
  }
  write_file($UNIT_FILE, <<~"END");
    [Unit]
    Description=Undo the firewall and SSH policy unless a new login succeeds
    [Service]
    ExecStart=$COMMAND undo
    [Install]
    WantedBy=multi-user.target
    END
  run(qw(systemctl enable --quiet --now), $UNIT);
  return $lock;
}

# Until production's files are installed, the firewall is the target's own, which must stay on.
sub include_firewalls(@units) { write_lines("$STATE/firewalls", \@units) }

sub mark_installed() { write_lines("$STATE/installed", []) }

sub own_listener() { return (read_lines("$STATE/listener"))[0] }

# It must run in a new login.
sub confirm() {
  if (!is_present("$STATE/undone") && is_present($OWN_POLICY)) {
    run(qw(systemctl disable --quiet --now), $UNIT);
    remove($OWN_POLICY, $UNIT_FILE);
  }
  report_undo() if unlink at("$STATE/undone");
}

# Reports once that an earlier attempt lacked only the new login. The undo also follows any other failure.
sub report_earlier_undo() {
  report_undo() if unlink(at("$STATE/undone")) && is_present("$STATE/installed");
}

sub undo_unless_confirmed() {
  take_lock();
  run('sleep', $SECONDS);
  local $SIG{TERM} = 'IGNORE';
  # This is the operator's only way back in, so a failure must not stop the rest.
  for my $part (
    sub { write_lines("$STATE/undone", []) },
    sub { save_policy("$STATE/production-policy.tar") },
    \&restore_policy,
    \&restore_exceptions,
    sub { listen_with(own_listener()) },
    \&stop_firewalls,
  ) {
    eval { $part->(); 1 } or warn $@;
  }
  try_run(qw(systemctl disable), $UNIT);
  remove($OWN_POLICY, $UNIT_FILE);
}

sub report_undo() {
  my @sentences = (
    "No new login succeeded in time under production's firewall and SSH policy, so the target has undone both.",
    "All other settings are installed, and production's login policy is in $STATE/production-policy.tar.",
  );
  answer(undone => "@sentences");
}

sub take_lock() {
  open my $lock, '>', at("$STATE/applying") or die "$STATE/applying: $!\n";
  flock $lock, LOCK_EX or die "$STATE/applying: $!\n";
  return $lock;
}

sub save_policy($archive) {
  run(qw(tar -c -f), at("$archive.new"), '-C', at('/'), grep { is_present("/$_") } @GUARDED);
  move("$archive.new", $archive);
}

sub restore_policy() {
  remove(matching('/etc/{ssh/sshd_config.d,systemd/system/ssh.socket.d,systemd/system/ssh.service.d}/*'));
  remove('/etc/hosts.deny', "$LOGIN/listen.conf");
  run(qw(tar -x -p -f), at($OWN_POLICY), '-C', at('/'));
}

# The operator's key may be gone from the home folder by now, and production's keys must stay locked.
sub restore_exceptions() {
  include_exceptions($SSHD_CONFIG);
  write_file("$LOGIN/fallback.conf", read_file("$LOGIN/fallback"), 0600);
}

sub stop_firewalls() {
  my @units = read_lines("$STATE/firewalls") or return;
  try_run(qw(systemctl disable --now --), @units);
  succeeds(qw(nft flush ruleset));
  for my $program (qw(iptables ip6tables)) {
    for my $chain (qw(INPUT OUTPUT)) {
      succeeds($program, '-P', $chain, 'ACCEPT');
      succeeds($program, '-F', $chain);
    }
  }
}

1;
