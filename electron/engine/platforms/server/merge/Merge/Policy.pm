# The operator's login, and the SSH policy that would apply to it without the exceptions.
package Merge::Policy;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use List::Util qw(any uniq);
use Merge::Files qw(at is_present make_folder matching read_file read_lines write_file write_lines);
use Merge::Programs qw(output_of try_output_of);
use Merge::Sshd qw($LOGIN $SOCKET_EXCEPTION $SSHD_CONFIG effective_settings);

sub current_account() { return $ENV{SUDO_USER} || 'root' }

# sudo removes sshd's variables, but the shell above it still has them.
sub session_variable($name) {
  my $process = $$;
  while (($process // 0) > 1) {
    my $environment = eval { read_file("/proc/$process/environ") } // '';
    return $1 if $environment =~ /(?:\A|\0)$name=([^\0]+)/;
    ($process) = map { /^PPid:\s*(\d+)/ } read_lines("/proc/$process/status");
  }
  return '';
}

sub record_operator() {
  my $port = (split ' ', session_variable('SSH_CONNECTION'))[3] // 22;
  write_lines("$LOGIN/operator", [current_account(), $port]);
}

# Stores the addresses of this login and its public key or certificate, if it is the operator's. A console has neither.
sub record_login() {
  my ($operator) = read_lines("$LOGIN/operator");
  my $methods = session_variable('SSH_USER_AUTH');
  return if current_account() ne $operator || !-f at($methods);
  write_lines("$LOGIN/credential", [map { /^publickey (.*)/ } read_lines($methods)]);
  write_lines("$LOGIN/connection", [session_variable('SSH_CONNECTION')]);
}

sub credentials() { return read_lines("$LOGIN/credential") }

sub uses_certificate() { return any { /^\S*-cert-/ } credentials() }

sub uses_key() { return credentials() && !uses_certificate() }

sub load($class) {
  my ($account, $port) = read_lines("$LOGIN/operator");
  my ($client, undef, $server) = map { split } read_lines("$LOGIN/connection");
  $_ //= '127.0.0.1' for $client, $server;
  my ($uid, $gid, $home) = (map { split /:/ } output_of(qw(getent passwd), $account))[2, 3, 5];
  make_folder('/run/sshd');
  write_file("$LOGIN/sshd_config", read_file($SSHD_CONFIG) =~ s{^Include $LOGIN/.*\n}{}gmr, 0600);
  my $connection = "user=$account,host=$client,addr=$client,laddr=$server,lport=$port";
  return bless {
    account => $account,
    uid     => $uid,
    gid     => $gid,
    home    => $home,
    port    => $port,
    client  => $client,
    server  => $server,
    lines   => [effective_settings('-f', at("$LOGIN/sshd_config"), '-C', $connection)],
  }, $class;
}

# Returns the values of a setting, unless it is off.
sub setting($self, $name) {
  return grep { $_ ne 'none' } map { /^$name (.*)/ } $self->{lines}->@*;
}

sub expand($self, $text, %tokens) {
  %tokens = (%tokens, h => $self->{home}, u => $self->{account}, U => $self->{uid});
  return $text =~ s{%(.)}{$tokens{$1} // "%$1"}ger;
}

# Returns the lines of the files that a setting names. A name can be a pattern.
sub file_lines($self, $name) {
  my @patterns = map { $self->expand($_) } map { split } $self->setting($name);
  return map { read_lines($_) } map { matching(m{^/} ? $_ : "$self->{home}/$_") } @patterns;
}

# Returns the principals that a certificate may have, apart from those that a command lists.
sub principals($self) {
  my $is_restricted = $self->setting('authorizedprincipalsfile') || $self->setting('authorizedprincipalscommand');
  return $is_restricted ? $self->file_lines('authorizedprincipalsfile') : $self->{account};
}

# Returns where a unit would listen: ADDRESS:PORT, or the port alone for all addresses.
sub listeners($self, $unit) {
  my @addresses = $self->setting('listenaddress');
  if ($unit eq 'ssh.socket') {
    @addresses = try_output_of(qw(systemctl show --property=Listen --value ssh.socket));
    pop @addresses if is_present($SOCKET_EXCEPTION);
  }
  return uniq sort map { /^(?:0\.0\.0\.0:|\[::\]:)?(\S+)/ } @addresses;
}

sub has_operators_port($self, $unit) {
  return any { /(?:^|:)$self->{port}$/ } $self->listeners($unit);
}

1;
