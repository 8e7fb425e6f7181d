# Finds out whether production's SSH policy would admit the operator, without trying it.
package Merge::Admission;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use List::Util qw(any);
use Text::ParseWords qw(shellwords);
use Merge::Files qw(at has_content read_lines write_lines);
use Merge::Policy;
use Merge::Programs qw(output_of try_output_of);
use Merge::Sshd qw($LOGIN);

# Completes "does not admit", or returns an empty text.
sub find_refusal($policy, $unit) {
  my $login = "$policy->{account} on port $policy->{port}";
  return "$login. It listens on " . join(' ', $policy->listeners($unit)) unless $policy->has_operators_port($unit);
  return $login unless admits_account($policy);
  return "$policy->{account} to sudo without a password" unless keeps_sudo($policy->{account});
  return "$policy->{account} with your key or certificate" unless admits_credential($policy);
  return '';
}

sub reads_home_keys($policy) {
  return matches($policy, 'authorizedkeysfile', '.ssh/authorized_keys', '%h/.ssh/authorized_keys');
}

# Returns whether a pattern of the setting matches one of the names.
sub matches($policy, $setting, @names) {
  my %wildcards = ('*' => '.*', '?' => '.');
  for my $pattern (map { split } $policy->setting($setting)) {
    my $expression = join '', map { $wildcards{$_} // quotemeta } split //, $pattern;
    return 1 if any { /\A$expression\z/ } @names;
  }
  return 0;
}

sub admits_account($policy) {
  my $account = $policy->{account};
  my @users   = ($account, "$account\@$policy->{client}");
  my @groups  = map { split } try_output_of(qw(id -Gn), $account);
  return 0 unless matches($policy, 'pubkeyauthentication', 'yes');
  return 0 unless matches($policy, 'authenticationmethods', qw(any publickey));
  return 0 if $policy->setting('allowusers')  && !matches($policy, 'allowusers', @users);
  return 0 if $policy->setting('allowgroups') && !matches($policy, 'allowgroups', @groups);
  return 0 if matches($policy, 'denyusers', @users) || matches($policy, 'denygroups', @groups);
  return $account ne 'root' || !matches($policy, 'permitrootlogin', qw(no forced-commands-only));
}

sub keeps_sudo($account) {
  return 1 if $account eq 'root';
  # One of the rules is the exception's own.
  my $rules = grep { /NOPASSWD: ALL/ } try_output_of(qw(sudo -l -U), $account);
  return $rules > 1;
}

sub admits_credential($policy) {
  my @credentials = Merge::Policy::credentials() or return reads_home_keys($policy) && has_content("$LOGIN/keys");
  return 1 if Merge::Policy::uses_certificate() && admits_certificate($policy);
  my @keys = list_keys($policy);
  return any { includes_key($_, @keys) } fingerprints_of(@credentials);
}

sub admits_certificate($policy) {
  my $certificate  = join "\n", output_of(qw(ssh-keygen -Lf), at("$LOGIN/credential"));
  my ($authority)  = $certificate =~ /^ *Signing CA: \S+ (\S+)/m or return 0;
  my ($principals) = $certificate =~ /^ *Principals:(.*?)^ *Critical Options:/ms or return 0;
  my %is_certified = map { $_ => 1 } $principals =~ /^ {16}(.+)/mg;

  my @admitted;
  for my $line (grep { /cert-authority/ && includes_key($authority, $_) } list_keys($policy)) {
    push @admitted, $line =~ /principals="([^"]+)"/ ? split(/,/, $1) : $policy->{account};
  }
  if (includes_key($authority, $policy->file_lines('trustedusercakeys'))) {
    push @admitted, $policy->principals, ask_command($policy, 'authorizedprincipalscommand');
  }
  # A line can have options before its principal, and a comment after it.
  return any { $is_certified{$_} } map { /(\S+)\s*$/ } map { s/#.*//r } @admitted;
}

# Returns the authorized keys as they are after the release.
sub list_keys($policy) {
  my @copied = reads_home_keys($policy) ? read_lines("$LOGIN/keys") : ();
  # A cloud image lists a key for root with a command that refuses the login.
  my @listed = grep { !/command="/ } $policy->file_lines('authorizedkeysfile');
  return @copied, @listed, ask_command($policy, 'authorizedkeyscommand');
}

# Runs the command of a setting as sshd would.
sub ask_command($policy, $setting) {
  my ($command) = $policy->setting($setting) or return;
  my ($user)    = $policy->setting("${setting}user") or return;
  my ($type, $key) = map { split } Merge::Policy::credentials();
  my ($fingerprint) = fingerprints_of("$type $key");
  my @words = map { $policy->expand($_, t => $type, k => $key, f => $fingerprint) } shellwords($command);
  return try_output_of(qw(timeout 30 runuser -u), $policy->expand($user), '--', @words);
}

sub fingerprints_of(@keys) {
  write_lines("$LOGIN/examined", \@keys, 0600);
  return map { /^\d+ (\S+)/ } try_output_of(qw(ssh-keygen -lf), at("$LOGIN/examined"));
}

sub includes_key($fingerprint, @keys) {
  return any { $_ eq $fingerprint } fingerprints_of(@keys);
}

1;
