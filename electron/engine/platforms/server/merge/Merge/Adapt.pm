# Adapts the staged settings to what the target cannot take from production, or names those that may depend on it.
package Merge::Adapt;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use File::Basename qw(basename);
use List::Util qw(any);
use Merge::Accounts;
use Merge::Deviations qw(declare);
use Merge::Files qw(at is_present matching read_file read_lines remove write_file);
use Merge::Programs qw(succeeds);
use Merge::Record qw(answer list_some requested);

# Any other name, such as "lan", may also be an ordinary word.
my $KERNEL_NAME = qr/^(?:eth|em|wlan|bond|br|vmbr|venet|(?:en|wl)[a-zA-Z][a-f]*)\d/;

my $CREDENTIAL_KEY   = '/var/lib/systemd/credential.secret';
my $MACHINE_ID_BYTES = 16;

sub adapt($root) {
  replace_interface($root);
  report_moved_id($root, $_) for read_lines($Merge::Accounts::MOVED_IDS);
  report_own_edits();
  report_provider_settings($root);
  bind_credential_key($root) if is_present("$root$CREDENTIAL_KEY");
}

# The interface of the default route comes first.
sub list_interfaces() {
  my (undef, @routes) = read_lines('/proc/net/route');
  my @routed = map { /^(\S+)/ } (grep { /^\S+\s00000000\s/ } @routes), @routes;
  return @routed, map { basename($_) } matching('/sys/class/net/*');
}

sub list_texts_with($root, $pattern) {
  return grep {
    my $text = !-l at("$root$_") && -f _ ? read_file("$root$_") : '';
    $text !~ /\0/ && $text =~ $pattern;
  } requested('settings');
}

sub replace_interface($root) {
  my ($old) = requested('interface') or return;
  my @present = list_interfaces() or return;
  return if any { $_ eq $old } @present;
  my $new   = $present[0];
  my $word  = qr/(?<![\w+-])\Q$old\E(?![\w+-])/a;
  my @paths = list_texts_with($root, $word) or return;
  if ($old !~ $KERNEL_NAME) {
    return answer(todo => "Where $old means the network interface, replace it with $new: " . list_some(@paths));
  }
  write_file("$root$_", read_file("$root$_") =~ s/$word/$new/gr) for @paths;
  declare(adapted => @paths);
  answer(note => "The network interface $old is replaced with $new in " . list_some(@paths) . '.');
}

sub report_moved_id($root, $id) {
  my $as_setting = qr/(?:[ug]id|user|group|owner)[ \t=:"']+$id(?![\w.])/i;
  my $as_owner   = qr/(?:^[^:\s]+:[^:\s]*:|chown .*\b)(?:$id:\d+|\d+:$id)\b/m;
  my @paths      = list_texts_with($root, qr/$as_setting|$as_owner/) or return;
  answer(todo => "Check the user or group id $id, which has changed, in " . list_some(@paths));
}

sub report_own_edits() {
  my $edits = list_some(requested('own-edits')) or return;
  my ($system) = requested('system');
  answer(todo => "Apply production's edits of $edits if they fit. Copies are in /var/lib/blackstart-kept/$system/production");
}

# A provider's mirror or resolver may only answer within its own network.
sub report_provider_settings($root) {
  my @replaced = grep { -f at("$root$_") && read_file("$root$_") ne read_file($_) }
    grep { -f at($_) } matching('/etc/{apt/{mirrors/*,sources.list,sources.list.d/*},systemd/resolved.conf.d/*}');
  my $paths = list_some(@replaced) or return;
  answer(todo => "Check that this server reaches production's package mirror and resolvers, which are set in $paths");
}

# The key of systemd-creds follows a digest of the machine id, and systemd deletes a file with another one.
sub bind_credential_key($root) {
  my $sample = "$root.secret";
  local $ENV{SYSTEMD_CREDENTIAL_SECRET} = at($sample);
  return answer(todo => 'Encrypt the credentials of systemd-creds again') unless succeeds(qw(systemd-creds setup));
  my $machine = substr read_file($sample), 0, $MACHINE_ID_BYTES;
  my $key     = substr read_file("$root$CREDENTIAL_KEY"), $MACHINE_ID_BYTES;
  write_file("$root$CREDENTIAL_KEY", $machine . $key);
  remove($sample);
}

1;
