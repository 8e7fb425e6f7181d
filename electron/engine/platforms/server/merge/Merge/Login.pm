# Keeps the operator's login valid under production's SSH policy, until that exception is released.
package Merge::Login;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use List::Util qw(any none);
use Merge::Admission;
use Merge::Deviations qw(declare);
use Merge::Files qw(at has_content is_present matching read_lines remove write_lines);
use Merge::Policy;
use Merge::Programs qw(run);
use Merge::Record qw($STATE set_aside);
use Merge::Sshd qw($LOGIN $SOCKET_EXCEPTION $SOCKET_FOLDER $SSHD_CONFIG include_exceptions listen_with listening_unit
  restart_sshd effective_settings);
use Merge::Undo;

my $SUDO_RULE = '/etc/sudoers.d/zz-blackstart-recovery';

# Makes sshd tell the operator's next logins which key or certificate has admitted them.
sub prepare() {
  Merge::Undo::report_earlier_undo();
  write_block('expose.conf', Merge::Policy::current_account(), 'ExposeAuthInfo yes');
  include_exceptions($SSHD_CONFIG);
  restart_sshd();
}

# It must run in a login that followed `prepare`, and before the staged settings are installed.
sub keep($staged_root, $is_attack) {
  Merge::Policy::record_operator();
  Merge::Policy::record_login();
  # A retry would copy production's files instead, and their policy may be invalid.
  copy_own_login(Merge::Policy->load) unless is_present("$LOGIN/own-policy");
  pin_key();
  my $account = Merge::Policy::current_account();
  write_block('fallback', $account, list_fallback($is_attack));
  write_block('login.conf', $account, list_exception($account));
  if ($is_attack) {
    write_block('locked.conf', $account, list_lock());
    write_lines("$STATE/locked-accounts", []);
  }
  remove("$LOGIN/fallback.conf");
  include_exceptions($_) for $SSHD_CONFIG, "$staged_root$SSHD_CONFIG";
  declare(adapted => $SSHD_CONFIG);
  restart_sshd();
  write_lines($SUDO_RULE, ["$account ALL=(ALL) NOPASSWD: ALL"], 0440) if $account ne 'root';

  # Production's ports replace the target's, wherever those are set.
  remove("$LOGIN/listen.conf", $SOCKET_EXCEPTION);
  for my $file (matching("$SOCKET_FOLDER/*.conf")) {
    set_aside($file) if any { /^ListenStream/ } read_lines($file);
  }
}

sub apply_policy() {
  my $policy = Merge::Policy->load;
  my $unit   = select_listener($policy);
  keep_port($policy, $unit) unless $policy->has_operators_port($unit);
  run(qw(sshd -t));
  listen_with($unit);
}

sub unlock_keys() {
  remove("$LOGIN/locked.conf", "$STATE/locked-accounts");
  restart_sshd();
}

# Without --force, it refuses if production's policy would not admit the operator.
sub release($option = '') {
  return unless is_present($LOGIN);
  die "Release passwords-and-keys first.\n" if is_present("$LOGIN/locked.conf");
  Merge::Policy::record_login();
  my $policy = Merge::Policy->load;
  my $unit   = listening_unit();
  run(qw(systemctl daemon-reload));
  my $refusal = Merge::Admission::find_refusal($policy, $unit);
  die "Production's policy does not admit $refusal. Put a login that it admits into the system files.\n"
    . "blackstart: Then run: sh $STATE/recovery-login.sh --force\n"
    if $refusal && $option ne '--force';
  keep_keys($policy) unless $refusal;
  run('sed', '-i', "\\|^Include $LOGIN/|d", at($SSHD_CONFIG));
  remove($LOGIN, $SOCKET_EXCEPTION, $SUDO_RULE);
  listen_with($unit);
}

sub write_block($file, $account, @settings) {
  write_lines("$LOGIN/$file", ["Match User $account", @settings, 'Match all'], 0600);
}

# Copies what admits the operator, because production's files replace it.
sub copy_own_login($policy) {
  write_lines("$LOGIN/keys", [$policy->file_lines('authorizedkeysfile')]) unless has_content("$LOGIN/keys");
  write_lines("$LOGIN/authorities", [$policy->file_lines('trustedusercakeys')]);
  write_lines("$LOGIN/principals", [$policy->principals]);
  write_lines("$LOGIN/own-policy", $policy->{lines}, 0600);
}

# An AuthorizedKeysCommand may stop listing the operator's key once it reads production's files.
sub pin_key() {
  return unless Merge::Policy::uses_key();
  my @pinned  = read_lines("$LOGIN/pinned");
  my $known   = join "\n", read_lines("$LOGIN/keys"), @pinned;
  my @missing = grep { index($known, $_) < 0 } Merge::Policy::credentials();
  write_lines("$LOGIN/pinned", [@pinned, @missing]);
}

sub own_settings($prefix) { return grep { /^$prefix/ } read_lines("$LOGIN/own-policy") }

sub list_own_authorities() {
  return unless has_content("$LOGIN/authorities");
  return (
    "TrustedUserCAKeys $LOGIN/authorities",
    "AuthorizedPrincipalsFile $LOGIN/principals",
    own_settings('authorizedprincipalscommand'),
  );
}

sub list_exception($account) {
  my @command     = own_settings('authorizedkeyscommand');
  my $has_command = none { $_ eq 'authorizedkeyscommand none' } @command;
  return (
    "AuthorizedKeysFile $LOGIN/keys $LOGIN/pinned .ssh/authorized_keys",
    'PubkeyAuthentication yes',
    'AuthenticationMethods publickey',
    'PermitRootLogin prohibit-password',
    "AllowUsers $account",
    'AllowGroups *',
    'DenyUsers !*',
    'DenyGroups !*',
    list_own_authorities(),
    $has_command ? @command : (),
  );
}

# After an attack, production's keys admit nobody. The target's command may list them too, so it only stays for a
# certificate that nothing else would admit.
sub list_lock() {
  my $needs_command = Merge::Policy::uses_certificate() && !has_content("$LOGIN/authorities");
  return (
    "AuthorizedKeysFile $LOGIN/keys $LOGIN/pinned",
    list_own_authorities(),
    $needs_command ? own_settings('authorizedkeyscommand') : (),
    'Match User *',
    'AuthorizedKeysFile none',
    'AuthorizedKeysCommand none',
    'TrustedUserCAKeys none',
  );
}

# The undo puts this into effect, in case it is the exception or the lock that refuses the operator.
sub list_fallback($is_attack) {
  my @names = qw(authenticationmethods permitrootlogin);
  # After an attack, the command may list the intruder's keys. A pinned key does not need it.
  push @names, 'authorizedkeyscommand' unless $is_attack && Merge::Policy::uses_key();
  return map { own_settings($_) } @names;
}

# Each unit ignores the other's ports. So the target keeps its unit, unless production has set them only for the other.
sub select_listener($policy) {
  my $of_socket  = join ' ', $policy->listeners('ssh.socket');
  my $of_service = join ' ', $policy->listeners('ssh.service');
  return 'ssh.service' if $of_socket eq '' || ($of_socket eq '22' && $of_service ne '22');
  return 'ssh.socket' if $of_service eq '22' && $of_socket ne '22';
  return Merge::Undo::own_listener();
}

sub keep_port($policy, $unit) {
  my $address = ($policy->{server} =~ /:/ ? '[::]' : '0.0.0.0') . ":$policy->{port}";
  return write_lines($SOCKET_EXCEPTION, ['[Socket]', "ListenStream=$address"]) if $unit eq 'ssh.socket';
  write_lines("$LOGIN/listen.conf", ["ListenAddress $address"]);
  # That line turns off the default addresses.
  my %remains = map { $_ => 1 } map { /^listenaddress (.*)/ } effective_settings();
  my @lost    = grep { !$remains{$_} } $policy->setting('listenaddress');
  write_lines("$LOGIN/listen.conf", [map { "ListenAddress $_" } $address, @lost]);
}

# Only the keys of the target's files stay. A pinned key would outlive its removal from the directory that listed it.
sub keep_keys($policy) {
  my $home = $policy->{home};
  # A restore of /home may have moved it aside.
  run(qw(install -d -m 700), '-o', $policy->{uid}, '-g', $policy->{gid}, at($home)) unless -d at($home);
  return unless Merge::Admission::reads_home_keys($policy);
  my $file      = "$home/.ssh/authorized_keys";
  my %is_listed = map  { $_ => 1 } read_lines($file);
  my @missing   = grep { !$is_listed{$_} } read_lines("$LOGIN/keys") or return;
  # The account writes the file itself, because its folder may have links.
  my @as_account = ('runuser', '-u', $policy->{account}, '--');
  run(@as_account, qw(mkdir -p -m 700), at("$home/.ssh"));
  run(@as_account, 'sh', '-c', 'umask 077; printf "%s\n" "" "$@" >>"$0"', at($file), @missing);
}

1;
